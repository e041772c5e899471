package fromhtml

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// splitCode ends inline code below n before each line break, link, picture and check box in it, and begins it again
// afterwards. Markdown's code holds nothing but the text of one line.
func splitCode(n *html.Node) {
	for _, child := range slices.Collect(n.ChildNodes()) {
		switch {
		case child.DataAtom == atom.Pre:
		case !isCode(child):
			splitCode(child)
		case find(child, endsCode) != nil:
			codeWithin(child)
			child.DataAtom, child.Data = atom.Span, atom.Span.String()
		}
	}
}

func endsCode(n *html.Node) bool {
	return breaksLine(n) || n.DataAtom == atom.A || n.DataAtom == atom.Img || n.DataAtom == atom.Input || n.Data == asWritten
}

// codeWithin puts each run of text below n into an element for code.
func codeWithin(n *html.Node) {
	var code *html.Node
	for _, child := range slices.Collect(n.ChildNodes()) {
		switch {
		case child.DataAtom == atom.Pre, child.Data == asWritten && child.Type == html.ElementNode:
			code = nil
		case child.Type == html.ElementNode && (endsCode(child) || find(child, endsCode) != nil):
			code = nil
			codeWithin(child)
			if isCode(child) {
				rename(child, atom.Span)
			}
		case code != nil:
			n.RemoveChild(child)
			code.AppendChild(child)
		case !isEmpty(child):
			wrap(child, []atom.Atom{atom.Code})
			code = child.Parent
		}
	}
}

// codeOf returns the lines of a block of code.
func codeOf(pre *html.Node) string {
	var b strings.Builder
	for n := range pre.Descendants() {
		if n.Type == html.TextNode {
			b.WriteString(n.Data)
		} else if n.DataAtom == atom.Br {
			b.WriteByte('\n')
		}
	}
	return b.String()
}

// maxWrappers is how many elements around a block of code may name its language.
const maxWrappers = 2

var (
	brush         = lazyregexp.New(`brush:\s*([\w+#-]+)`)
	languageClass = lazyregexp.New(`(?:^| )(?:language|lang|highlight-source|highlight)-([\w+#-]+)`)
	languageName  = lazyregexp.New(`^[\w+#-]{1,40}$`)
	noLanguage    = []string{"text", "plain", "plaintext", "none", "default"}
)

// nameLanguages gives each block of code below n the class from which the converter takes its language.
func nameLanguages(n *html.Node) {
	for pre := range n.Descendants() {
		if pre.DataAtom != atom.Pre {
			continue
		}
		code := cmp.Or(firstElement(pre), pre)
		if strings.Contains(attribute(pre, "class")+attribute(code, "class"), "language-") {
			continue
		}
		name := strings.ToLower(cmp.Or(attribute(code, "data-language"), languageAround(pre)))
		if name == "mermaidjs" { // of Outline
			name = "mermaid"
		}
		if languageName.MatchString(name) && !slices.Contains(noLanguage, name) {
			pre.Attr = []html.Attribute{{Key: "class", Val: "language-" + name}}
		}
	}
}

// languageAround returns the language that a block of code names, or an element that holds nothing else.
func languageAround(n *html.Node) string {
	for range maxWrappers + 1 {
		name := cmp.Or(
			firstGroup(brush, attribute(n, "data-syntaxhighlighter-params")),
			attribute(n, "data-language"),
			firstGroup(languageClass, attribute(n, "class")),
		)
		if name != "" || n.Parent.DataAtom != atom.Div || !standsAlone(n) {
			return name
		}
		n = n.Parent
	}
	return ""
}

// standsAlone reports whether n has no other neighbors than space and a few empty elements, such as former buttons.
func standsAlone(n *html.Node) bool {
	const most = 8
	seen := 0
	for other := range n.Parent.ChildNodes() {
		seen++
		if seen > most || other != n && !isEmpty(other) {
			return false
		}
	}
	return true
}

package fromhtml

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// formulaKey marks the verbatim elements that are formulas.
const formulaKey = "formula"

var (
	// formulaWrapper matches the classes of the elements that hold one formula, with its copies for the eye.
	formulaWrapper = lazyregexp.New(`^(katex|katex-display|mwe-math-element|notion-text-equation-token|` +
		`equation-container|MathJax(_CHTML|_SVG|_MathML)?(_Display)?|MJXc-display)$`)
	// formulaSource matches the classes of the elements whose text a script would set as a formula.
	formulaSource = lazyregexp.New(`^(math|arithmatex|math-tex|math-inline|math-display|math-container)$`)
	// formulaPicture matches the classes of pictures whose words are TeX.
	formulaPicture = lazyregexp.New(`^(mwe-math-fallback-image-\w+|latex|tex|math)$`)
	displayClass   = lazyregexp.New(`^(katex-display|display|math-display|math-block|mwe-math-\S*(display|block)|` +
		`MathJax\w*_Display|MJXc-display)$`)
	// delimited matches the formulas in a text that MathJax or KaTeX reads.
	delimited = lazyregexp.New(`(?s)\\\((.+?)\\\)|\\\[(.+?)\\\]|\$\$(.+?)\$\$|(\\begin\{\w+\*?\}.+\\end\{\w+\*?\})`)
	// orDollars also matches what they read if a page asks for it.
	orDollars  = lazyregexp.New(delimited.String() + `|\$([^$\s](?:[^$]*[^$\s\\])?)\$`)
	texComment = lazyregexp.New(`(?m)((?:^|[^\\])(?:\\\\)*)%.*$`)
	// wikipediaStyle matches what MediaWiki puts around each formula.
	wikipediaStyle = lazyregexp.New(`(?s)^\{\\(?:display|text)style (.*)\}$`)
	// bars would end the cell of a table.
	bars = strings.NewReplacer(`\\`, `\\`, `\|`, `\Vert `, `|`, `\vert `)
)

func hasClassLike(n *html.Node, class *lazyregexp.Regexp) bool {
	return slices.ContainsFunc(strings.Fields(attribute(n, "class")), class.MatchString)
}

// keepSources replaces formulas and diagrams by their sources.
func (d *Document) keepSources(root *html.Node) {
	var inText *lazyregexp.Regexp
	for n := range root.Descendants() {
		switch attribute(n, setsFormulas) {
		case "$":
			inText = orDollars
		case `\(`:
			inText = cmp.Or(inText, delimited)
		}
	}
	d.keepSourcesIn(root, inText)
}

func (d *Document) keepSourcesIn(parent *html.Node, inText *lazyregexp.Regexp) {
	for _, n := range slices.Collect(parent.ChildNodes()) {
		if n.Type == html.TextNode {
			splitFormulas(n, inText)
			continue
		}
		if n.Parent == nil { // it was a copy of the element before it
			continue
		}
		if d.keepDiagram(n) || isBeforeSource(n) || isCode(n) || n.DataAtom == atom.Style || n.DataAtom == atom.Title {
			continue
		}
		tex, display := texOf(n)
		if tex == "" && isTypeset(n) {
			d.leaveOut(n)
			continue
		}
		if tex == "" {
			d.keepSourcesIn(n, inText)
			continue
		}
		d.countApproximated(n)
		if n.DataAtom == atom.Script {
			removeTypeset(n)
		}
		replacement := formula(tex, display, parent)
		if isBlock(n) && !isBlock(replacement) {
			replacement = element(atom.Div, replacement)
		}
		parent.InsertBefore(replacement, n)
		parent.RemoveChild(n)
		if !display && !strings.ContainsAny(tex, `\^_`) {
			keepApart(replacement)
		}
	}
}

// keepApart separates a plain formula from a digit or letter beside it. 2$x$ would read as a price.
func keepApart(formula *html.Node) {
	touches := func(n *html.Node, edge func(string) (rune, int)) bool {
		if n == nil || n.Type != html.TextNode {
			return false
		}
		r, _ := edge(n.Data)
		return r < utf8.RuneSelf && isWord(r)
	}
	if touches(formula.PrevSibling, utf8.DecodeLastRuneInString) {
		formula.Parent.InsertBefore(verbatim("<!-- -->", "x"), formula)
	}
	if touches(formula.NextSibling, utf8.DecodeRuneInString) {
		formula.Parent.InsertBefore(verbatim("<!-- -->", "x"), formula.NextSibling)
	}
}

// texOf returns the source of an element that is one formula, or "".
func texOf(n *html.Node) (tex string, display bool) {
	display = hasClassLike(n, displayClass) || attribute(n, "display") == "block" ||
		hasClass(n, "formula") && hasClass(n, "alone") // of this wiki
	tex = cmp.Or(attribute(n, "data-tex"), attribute(n, "data-latex"), attribute(n, "data-math"))
	switch {
	case n.DataAtom == atom.Script:
		return rawText(n), strings.Contains(attribute(n, "type"), "mode=display")
	case n.DataAtom == atom.Img && hasClassLike(n, formulaPicture):
		return attribute(n, "alt"), display
	case n.DataAtom == atom.Img && strings.Contains(attribute(n, "src"), "_images/math/"): // of Sphinx
		return attribute(n, "alt"), true
	case tex != "" && (n.DataAtom == atom.Span || n.DataAtom == atom.Div):
		return tex, display || n.DataAtom == atom.Div
	case attribute(n, readTeX) != "":
		return attribute(n, readTeX), display
	case hasClassLike(n, formulaWrapper):
		source := find(n, func(n *html.Node) bool { return attribute(n, readTeX) != "" || n.DataAtom == atom.Img })
		if source == nil || formulasIn(n) > 1 {
			return "", false
		}
		tex, inner := texOf(source)
		return tex, display || inner || hasClass(n, "equation-container")
	case hasClassLike(n, formulaSource) && n.FirstChild != nil && n.FirstChild == n.LastChild:
		source := strings.TrimSpace(n.FirstChild.Data)
		if at := orDollars.FindStringSubmatchIndex(source); at != nil && at[0] == 0 && at[1] == len(source) {
			return delimitedTeX(source, at)
		}
	}
	return "", false
}

// delimitedTeX returns the formula of a match of delimited or orDollars.
func delimitedTeX(source string, at []int) (tex string, display bool) {
	for group := 1; 2*group < len(at); group++ {
		if at[2*group] >= 0 {
			return source[at[2*group]:at[2*group+1]], 2 <= group && group <= 4
		}
	}
	return "", false
}

// splitFormulas takes the formulas out of a text. pattern is nil on a page that has no script for them.
func splitFormulas(n *html.Node, pattern *lazyregexp.Regexp) {
	if pattern == nil || !strings.ContainsAny(n.Data, `\$`) {
		return
	}
	done := 0
	for _, at := range pattern.FindAllStringSubmatchIndex(n.Data, maxFormulasInText) {
		tex, display := delimitedTeX(n.Data, at)
		n.Parent.InsertBefore(text(n.Data[done:at[0]]), n)
		n.Parent.InsertBefore(formula(tex, display, n.Parent), n)
		done = at[1]
	}
	n.Data = n.Data[done:]
}

// maxFormulasInText bounds the formulas between two tags.
const maxFormulasInText = 200

// isBeforeSource reports whether n is a picture of MathJax 2 that the script with its formula follows.
func isBeforeSource(n *html.Node) bool {
	next := n.NextSibling
	return isOfMathJax(n) && next != nil && next.DataAtom == atom.Script && strings.TrimSpace(rawText(next)) != ""
}

func isOfMathJax(n *html.Node) bool {
	class := attribute(n, "class")
	return strings.Contains(class, "MathJax") || strings.Contains(class, "MJXc-display")
}

// removeTypeset removes the pictures that MathJax 2 has put before the script with a formula.
func removeTypeset(script *html.Node) {
	for n := script.PrevSibling; n != nil; n = script.PrevSibling {
		if !isOfMathJax(n) {
			return
		}
		n.Parent.RemoveChild(n)
	}
}

// formula returns the element that writes TeX between dollar signs, as a child of parent.
func formula(tex string, display bool, parent *html.Node) *html.Node {
	tex = strings.TrimSpace(strings.Map(plainCharacter, tex))
	tex = wikipediaStyle.ReplaceAllString(tex, "$1")
	tex = texComment.ReplaceAllString(tex, "$1")
	oneLine := !display
	for n := parent; n != nil; n = n.Parent {
		if isCell(n) {
			tex = bars.Replace(tex)
		}
		oneLine = oneLine || isCell(n) || level(n) > 0 || hasClass(n, "title") || slices.Contains(singleLines, n.DataAtom)
	}
	var lines []string
	for line := range strings.Lines(tex) {
		if words := strings.Fields(line); len(words) > 0 {
			lines = append(lines, strings.Join(words, " "))
		}
	}
	if len(lines) == 0 {
		return text("")
	}
	if last := &lines[len(lines)-1]; strings.HasSuffix(*last, `\`) { // it stood before a space
		*last += " {}"
	}
	words := strings.Join(lines, " ")
	switch {
	case !display:
		return verbatim("$"+words+"$", words)
	case oneLine:
		return verbatim("$$"+words+"$$", words)
	}
	block := element(atom.Div, verbatim("$$\n"+strings.Join(lines, "\n")+"\n$$", strings.Join(lines, "\n")))
	block.Attr = []html.Attribute{{Key: formulaKey, Val: "display"}}
	return block
}

// singleLines are elements that cannot hold a block, beside cells and headings.
var singleLines = []atom.Atom{atom.A, atom.Summary, atom.Dt}

// rawText returns the text in an element, with its line breaks.
func rawText(n *html.Node) string {
	var b strings.Builder
	for child := range n.Descendants() {
		if child.Type == html.TextNode {
			b.WriteString(child.Data)
		}
	}
	return b.String()
}

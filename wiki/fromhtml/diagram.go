package fromhtml

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// keepDiagram makes a block of code of a Mermaid diagram. It reports false for other elements, and for a drawing
// whose source is gone.
func (d *Document) keepDiagram(n *html.Node) bool {
	source := ownDiagram(n)
	if source == "" {
		isDiagram := hasClass(n, "mermaid") || attribute(n, "lang") == "mermaid"
		if !isDiagram || n.DataAtom != atom.Pre && n.DataAtom != atom.Div {
			return false
		}
		source = cmp.Or(attribute(n, "data-source"), attribute(n, "data-code"), attribute(n, "data-original-code"))
	}
	if source == "" {
		if find(n, func(n *html.Node) bool { return n.DataAtom == atom.Svg || n.DataAtom == atom.Img }) != nil {
			return false
		}
		source = d.diagramText(n)
	}
	if next := n.NextSibling; n.DataAtom == atom.Img && next != nil && ownDiagram(next) == source {
		n.Parent.RemoveChild(next) // the picture for the other color scheme
	}
	code := element(atom.Code, text(dedent(strings.Map(plainCharacter, source))))
	code.Attr = []html.Attribute{{Key: "class", Val: "language-mermaid"}}
	n.Parent.InsertBefore(element(atom.Pre, code), n)
	n.Parent.RemoveChild(n)
	return true
}

// ownDiagram returns the source of a diagram that this wiki has drawn, or "".
func ownDiagram(n *html.Node) string {
	if n.DataAtom != atom.Img {
		if !hasClass(n, "diagram") {
			return ""
		}
		return attribute(n, "data-mermaid")
	}
	source, isDiagram := strings.CutPrefix(attribute(n, "alt"), "Diagram: ")
	address := attribute(n, "src")
	isMermaid := strings.Contains(address, "mermaid") || strings.Contains(source, "\n") // others describe pictures so, too
	if isDiagram && isMermaid && strings.HasPrefix(address, "data:") {
		return source
	}
	return ""
}

// lostBreaksNote is a comment of Mermaid. Where the lines ended cannot be known.
const lostBreaksNote = "%% The browser copied this diagram without its line breaks. Put them back."

// needsNoBreaks matches the diagrams that are right on one line.
var needsNoBreaks = lazyregexp.New(`^(\S*$|(graph|flowchart) \w+ ?;)`)

// diagramText returns the source of a diagram that was not drawn yet.
func (d *Document) diagramText(n *html.Node) string {
	for _, child := range slices.Collect(n.Descendants()) {
		if child.DataAtom == atom.Br { // Mermaid reads the HTML of the element
			child.Parent.InsertBefore(text("<br>"), child)
		}
	}
	source := rawText(n)
	isCopied := n.DataAtom == atom.Div && attribute(n, "style") != "" // a browser adds the style
	if isCopied && !strings.Contains(source, "\n") && !needsNoBreaks.MatchString(strings.TrimSpace(source)) {
		d.drop(lostBreaks, 1)
		return source + "\n" + lostBreaksNote
	}
	return source
}

// dedent removes the blank lines around a text, and the indent of its first line from all lines.
func dedent(source string) string {
	start := len(source) - len(strings.TrimLeft(source, " \t\r\n"))
	indent := source[strings.LastIndexByte(source[:start], '\n')+1 : start]
	return strings.ReplaceAll(strings.TrimSpace(source), "\n"+indent, "\n")
}

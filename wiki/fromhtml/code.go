package fromhtml

import (
	"slices"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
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

package fromhtml

import (
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// writeVisible writes the text that a browser shows below n, without menus and formulas. Spaces stand where a word
// ends for the eye.
func writeVisible(b *strings.Builder, n *html.Node) {
	for child := range n.ChildNodes() {
		switch {
		case child.Type == html.TextNode:
			b.WriteString(child.Data)
		case slices.Contains(invisible, child.DataAtom):
		case child.Data == asWritten, isFurniture(child):
			b.WriteByte(' ')
		case breaksLine(child), slices.Contains(leftOut, child.DataAtom), slices.Contains(standApart, child.DataAtom):
			b.WriteByte(' ')
			writeVisible(b, child)
			b.WriteByte(' ')
		default:
			writeVisible(b, child)
		}
	}
}

// standApart are further elements that are never a part of a word.
var standApart = []atom.Atom{atom.Img, atom.Input, atom.Option, atom.Rt, atom.Legend}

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

// readAround collects the texts below n that writeVisible leaves out of main. kept says that n is a part of the text.
// The list of attachments may be nil.
func (d *Document) readAround(n, main, attached *html.Node, kept bool) {
	kept = n == main || kept && !isFurniture(n)
	switch {
	case n.Type == html.TextNode:
		words := strings.Join(strings.Fields(n.Data), " ")
		if !kept && words != "" && (d.Title == "" || !strings.HasSuffix(words, d.Title)) {
			d.Around = append(d.Around, words)
		}
	case n == attached, n.DataAtom == atom.A, n.DataAtom == atom.Nav, slices.Contains(invisible, n.DataAtom):
	case hasClass(n, "toc-macro"), hasClass(n, "page-metadata") && textOf(n) == d.Byline:
	default:
		for child := range n.ChildNodes() {
			d.readAround(child, main, attached, kept)
		}
	}
}

package fromhtml

import (
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// A cell of Markdown is one line. Where indents have a meaning, a cell keeps its blocks, and its table stays HTML.

// blocksKey marks such a cell.
const blocksKey = "keeps blocks"

// markBlockCells marks those cells below n. It reports whether n holds indented code or a list in a list.
func markBlockCells(n *html.Node, inList bool) (hasIndents bool) {
	if n.DataAtom == atom.Pre {
		return hasIndentedLine(codeOf(n))
	}
	isList := n.DataAtom == atom.Ul || n.DataAtom == atom.Ol
	hasIndents = isList && inList
	inList = isList || inList && !isCell(n)
	for child := range n.ChildNodes() {
		if markBlockCells(child, inList) {
			hasIndents = true
		}
	}
	if hasIndents && isCell(n) {
		setAttribute(n, blocksKey, "yes")
	}
	if n.DataAtom == atom.Table && needsHTML(n) {
		markListCells(n)
	}
	return hasIndents
}

// markListCells lets the cells of a table that stays HTML anyway keep their flat lists, too.
func markListCells(rows *html.Node) {
	isItem := func(n *html.Node) bool { return n.DataAtom == atom.Li }
	for child := range rows.ChildNodes() {
		if !isCell(child) {
			markListCells(child)
		} else if find(child, isItem) != nil {
			setAttribute(child, blocksKey, "yes")
		}
	}
}

var indentedLine = lazyregexp.New(`(?m)^[ \t\x{A0}]+[^\s\x{A0}]`)

func hasIndentedLine(code string) bool {
	return strings.Contains(strings.TrimSpace(code), "\n") && indentedLine.MatchString(code)
}

// isLineCell reports whether n is a cell that becomes one line.
func isLineCell(n *html.Node) bool { return isCell(n) && attribute(n, blocksKey) == "" }

// isInCell reports whether n is in a cell that becomes one line.
func isInCell(n *html.Node) bool {
	for above := range n.Ancestors() {
		if isLineCell(above) {
			return true
		}
	}
	return false
}

// joinCell makes one line of a cell.
func joinCell(cell *html.Node) {
	(&line{}).join(cell)
	for n := range cell.Descendants() { // a bar would end the cell, even in code or in an image
		if n.Type == html.TextNode {
			n.Data = markBars.Replace(n.Data)
		} else if n.DataAtom == atom.Img {
			n.Attr[0].Val = strings.ReplaceAll(n.Attr[0].Val, "|", "%7C")
			n.Attr[1].Val = markBars.Replace(n.Attr[1].Val)
		}
	}
}

package fromhtml

import (
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// maxCells is the greatest number of cells in a table whose rows differ in length. Others
// have as many as their source.
const maxCells = 20_000

// prepareTable prepares a table. Markdown has neither tables in tables nor lines in cells.
func (d *Document) prepareTable(n *html.Node) {
	moveStrays(n, n)
	rows, columns, cells, spanned := 0, 0, 0, 0
	nested, real := false, hasClass(n, "confluenceTable")
	for child := range n.Descendants() {
		switch child.DataAtom {
		case atom.Table:
			nested = true
		case atom.Th:
			real = real || tableOf(child) == n
		case atom.Tr:
			rows++
			inRow := 0
			for cell := range child.ChildNodes() {
				if isCell(cell) {
					width, height := span(cell, "colspan"), span(cell, "rowspan")
					inRow += width
					cells++
					spanned += width * height
				}
			}
			columns = max(columns, inRow)
		}
	}
	layout := nested && !real && !hasRecords(n) // it only arranges other elements
	if layout || cells <= 1 || max(rows*columns, spanned) > 2*cells+maxCells {
		if cells > 1 {
			d.drop(lostGeometry, 1)
		}
		flatten(n)
		return
	}
	if nested {
		d.drop(lostGeometry, 1)
	}
	for child := range n.Descendants() {
		if isLineCell(child) && tableOf(child) == n {
			joinCell(child)
		}
	}
}

// hasRecords reports whether most rows of a table pair cells without tables in them, as those of an infobox do.
func hasRecords(table *html.Node) bool {
	records, nesting := 0, 0
	for row := range table.Descendants() {
		if row.DataAtom != atom.Tr || tableOf(row) != table {
			continue
		}
		cells := 0
		for cell := range row.ChildNodes() {
			if isCell(cell) {
				cells++
			}
		}
		switch {
		case find(row, func(n *html.Node) bool { return n.DataAtom == atom.Table }) != nil:
			nesting++
		case cells > 1:
			records++
		}
	}
	return records > nesting
}

var markBars = strings.NewReplacer(escapeMark+"|", escapeMark+"|", "|", escapeMark+"|")

// moveStrays moves captions and whatever else lies outside the cells before the table, where
// browsers show it.
func moveStrays(table, n *html.Node) {
	for _, child := range slices.Collect(n.ChildNodes()) {
		switch {
		case isCell(child) && n.DataAtom == atom.Tr, child.Type == html.TextNode && strings.TrimSpace(child.Data) == "":
		case child.DataAtom == atom.Tr, isRowGroup(child) && child.DataAtom != atom.Table:
			moveStrays(table, child)
		case child.DataAtom != atom.Table && find(child, func(n *html.Node) bool { return n.DataAtom == atom.Tr }) != nil:
			moveStrays(table, child) // a form around rows, or an unclosed column group
			unwrap(child)
		default:
			n.RemoveChild(child)
			table.Parent.InsertBefore(element(atom.Div, child), table)
		}
	}
}

func isRowGroup(n *html.Node) bool {
	return n.DataAtom == atom.Table || n.DataAtom == atom.Thead || n.DataAtom == atom.Tbody || n.DataAtom == atom.Tfoot
}

// tableOf returns the table around a cell.
func tableOf(cell *html.Node) *html.Node {
	for cell != nil && cell.DataAtom != atom.Table {
		cell = cell.Parent
	}
	return cell
}

func isCell(n *html.Node) bool { return n.DataAtom == atom.Td || n.DataAtom == atom.Th }

// maxSpan is how many rows or columns a cell can take.
const maxSpan = 99

// span returns how many rows or columns a cell takes, and corrects its attribute.
func span(cell *html.Node, key string) int {
	for i := range cell.Attr {
		if a := &cell.Attr[i]; a.Key == key {
			n, err := strconv.Atoi(strings.TrimSpace(a.Val))
			if err != nil || n < 1 || n > maxSpan {
				n = 1
			}
			a.Val = strconv.Itoa(n)
			return n
		}
	}
	return 1
}

// flatten makes blocks of the rows and cells of a table, but not of those within it.
func flatten(n *html.Node) {
	rename(n, atom.Div)
	for child := range n.ChildNodes() {
		switch child.DataAtom {
		case atom.Thead, atom.Tbody, atom.Tfoot, atom.Tr, atom.Td, atom.Th, atom.Caption:
			flatten(child)
		}
	}
}

// line joins the blocks of a cell by <br>. Of a table in a cell, each row becomes a line.
type line struct {
	begun   bool // there are words
	pending bool // the next words begin a line
}

func (l *line) join(n *html.Node) {
	number := numberOr(attribute(n, "start"), 1) - 1
	for child := n.FirstChild; child != nil; {
		next := child.NextSibling
		switch {
		case child.Type == html.TextNode:
			if strings.TrimSpace(child.Data) != "" {
				l.word(child)
			}
		case child.DataAtom == atom.Br, child.DataAtom == atom.Hr:
			n.RemoveChild(child)
			l.pending = l.begun
		case strings.HasPrefix(attribute(child, asWritten), "[!"): // a line cannot hold a callout
			kind, _, _ := strings.Cut(child.Attr[0].Val[len("[!"):], "]")
			child.Attr[0].Val = "(" + kind + ")"
			l.word(child)
		case child.DataAtom == atom.Pre:
			l.pending = l.begun
			l.code(child)
			l.pending = l.begun
		case isCell(child):
			if child.PrevSibling != nil {
				n.InsertBefore(text(" · "), child)
			}
			l.join(child)
			unwrap(child)
		case isBlock(child):
			l.pending = l.begun
			if child.DataAtom == atom.Li {
				item := "• "
				if number++; n.DataAtom == atom.Ol {
					item = strconv.Itoa(number) + ". "
				}
				child.InsertBefore(text(item), child.FirstChild)
			}
			l.join(child)
			l.pending = l.begun
			if level(child) > 0 {
				rename(child, atom.Strong)
			} else {
				unwrap(child)
			}
		default: // a line does not begin within a word or a link
			if child.DataAtom == atom.Img || textOf(child) != "" {
				l.word(child)
			}
			l.join(child)
		}
		child = next
	}
}

// word notes that n has words, and begins a line before it if necessary.
func (l *line) word(n *html.Node) {
	if l.pending {
		n.Parent.InsertBefore(verbatim("<br>", "x"), n)
	}
	l.begun, l.pending = true, false
}

// code replaces a block of code by its lines.
func (l *line) code(n *html.Node) {
	for row := range strings.Lines(codeOf(n)) {
		if row = strings.TrimRight(row, "\r\n"); strings.TrimSpace(row) != "" {
			code := element(atom.Code, text(row))
			n.Parent.InsertBefore(code, n)
			l.word(code)
			l.pending = true
		}
	}
	n.Parent.RemoveChild(n)
}

func isBlock(n *html.Node) bool {
	switch n.DataAtom {
	case atom.Address, atom.Article, atom.Aside, atom.Blockquote, atom.Center, atom.Dd, atom.Details, atom.Div, atom.Dl, atom.Fieldset, atom.Figure, atom.Figcaption, atom.Footer, atom.Nav, atom.Form,
		atom.H1, atom.H2, atom.H3, atom.H4, atom.H5, atom.H6, atom.Header, atom.Li, atom.Main, atom.Ol, atom.P, atom.Section, atom.Summary, atom.Ul,
		atom.Table, atom.Caption, atom.Thead, atom.Tbody, atom.Tfoot, atom.Tr:
		return true
	}
	return false
}

package mathml

import (
	"cmp"
	"slices"
	"strings"
)

// table is an mtable in the terms of TeX.
type table struct {
	rows    []tableRow
	aligns  []string // l, c or r for each column
	bars    []bool   // whether a line follows a column
	isRuled bool     // it has any line
	spans   int      // cells that cover several, which TeX does not have
}

type tableRow struct {
	cells  []*node
	labels []*node // the number of an equation
	isLine bool    // a line follows
}

func readTable(n *node) table {
	var t table
	aligns := strings.Fields(n.attribute("columnalign"))
	columnLines, rowLines := strings.Fields(n.attribute("columnlines")), strings.Fields(n.attribute("rowlines"))
	for i, child := range n.children {
		row := readRow(child)
		row.isLine = i < len(n.children)-1 && isLine(nth(rowLines, i))
		for column, cell := range row.cells {
			if column == len(t.aligns) {
				t.aligns = append(t.aligns, alignOf(cell, nth(aligns, column)))
				t.bars = append(t.bars, cell.hasBorder("right"))
				if column > 0 && isLine(nth(columnLines, column-1)) {
					t.bars[column-1] = true
				}
			}
			if cmp.Or(cell.attribute("columnspan"), "1") != "1" || cmp.Or(cell.attribute("rowspan"), "1") != "1" {
				t.spans++
			}
			row.isLine = row.isLine || cell.hasBorder("bottom")
		}
		t.isRuled = t.isRuled || row.isLine
		t.rows = append(t.rows, row)
	}
	t.isRuled = t.isRuled || slices.Contains(t.bars, true)
	return t
}

func readRow(n *node) (row tableRow) {
	cells := n.children
	switch {
	case n.name == "mlabeledtr" && len(cells) > 0:
		row.labels, cells = slices.Clone(cells[0].children), cells[1:]
	case n.name != "mtr":
		cells = []*node{n}
	}
	for _, cell := range cells {
		switch {
		case cell.name != "mtd":
			row.cells = append(row.cells, group([]*node{cell}))
		case isMargin(cell):
			row.labels = append(row.labels, cell.children...)
		default:
			row.cells = append(row.cells, cell)
		}
	}
	return row
}

// isMargin reports whether Temml or KaTeX has added a cell to center an equation, or for its number.
func isMargin(cell *node) bool {
	return cell.hasStyle("width:50%") || cell.attribute("width") == "50%" ||
		cell.hasClass("mtr-glue") || cell.hasClass("mml-eqn-num")
}

// nth returns a value of a list in an attribute, whose last value repeats.
func nth(values []string, i int) string {
	if len(values) == 0 {
		return ""
	}
	return values[min(i, len(values)-1)]
}

func isLine(value string) bool { return value == "solid" || value == "dashed" }

func alignOf(cell *node, ofColumn string) string {
	align := cmp.Or(cell.attribute("columnalign"), ofColumn)
	for _, side := range []string{"left", "right"} {
		if align == side || cell.hasClass("tml-"+side) || cell.hasStyle("text-align:"+side) {
			return side[:1]
		}
	}
	return "c"
}

// hasOnly reports whether a table has no lines, and its columns repeat a pattern of alignments.
func (t table) hasOnly(pattern ...string) bool {
	for column, align := range t.aligns {
		if align != pattern[column%len(pattern)] {
			return false
		}
	}
	return !t.isRuled
}

func (w *writer) table(n *node) {
	t := readTable(n)
	switch {
	case len(t.rows) == 1 && len(t.aligns) == 1 && !t.isRuled:
		w.tableRow(t.rows[0])
	case t.hasOnly("c") && len(t.aligns) == 1 && n.attribute("displaystyle") == "true":
		w.environment("gathered", "", t)
	case t.hasOnly("c"):
		w.environment("matrix", "", t)
	case t.hasOnly("r", "l"):
		w.environment("aligned", "", t)
	default:
		var columns strings.Builder
		for column, align := range t.aligns {
			columns.WriteString(align)
			if t.bars[column] {
				columns.WriteString("|")
			}
		}
		w.environment("array", "{"+cmp.Or(columns.String(), "c")+"}", t)
	}
}

func (w *writer) environment(name, columns string, t table) {
	w.approximated += t.spans
	w.write(`\begin{`+name+"}", columns, " ")
	for i, row := range t.rows {
		w.tableRow(row)
		if i < len(t.rows)-1 || row.isLine {
			w.write(` \\ `)
		}
		if row.isLine {
			w.write(`\hline `)
		}
	}
	w.write(` \end{` + name + "}")
}

func (w *writer) tableRow(row tableRow) {
	for column, cell := range row.cells {
		if column > 0 {
			w.write(" & ")
		}
		w.row(cell.children)
	}
	label := group(row.labels)
	if label.find(func(n *node) bool { return n.text != "" }) != nil {
		w.write(`\qquad`)
		w.element(label)
	}
}

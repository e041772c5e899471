package mergecheck

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/merge/mdline"
)

// row is a row of a table, below its header.
type row struct {
	text          string
	cells, header []string
}

func (r row) key() string { return strings.Join(r.cells, "|") }

func (r row) fits() bool { return len(r.cells) == len(r.header) }

func rowsOf(text string) []row {
	if !strings.Contains(text, "|") {
		return nil
	}
	var rows []row
	var header []string
	lines := linesOf(text)
	for i, l := range lines {
		switch {
		case l.inCode || !strings.Contains(l.text, "|"):
			header = nil
		case header != nil:
			rows = append(rows, row{l.text, cellsOf(l), header})
		case strings.Count(l.text, "|") > mdline.MaxCells+1:
		case i > 0 && mdline.IsDelimiterRow(l.bare()) && len(cellsOf(l)) == len(cellsOf(lines[i-1])):
			header = cellsOf(lines[i-1])
		}
	}
	return rows
}

// cellsOf returns the cells of a row as readers see them, without their padding.
func cellsOf(l line) []string {
	cells := mdline.Cells(strings.TrimPrefix(l.bare(), "|"))
	if last := len(cells) - 1; last > 0 && cells[last] == "" {
		cells = cells[:last]
	}
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}
	return cells
}

// misfitRows finds rows that one side wrote for a header that the other has changed.
func (m Merge) misfitRows() []finding {
	written := map[string][]row{}
	for _, r := range append(rowsOf(m.A), rowsOf(m.B)...) {
		if same := written[r.key()]; len(same) < MaxWarnings && (len(same) == 0 || !slices.Equal(same[len(same)-1].header, r.header)) {
			written[r.key()] = append(same, r)
		}
	}
	if len(written) == 0 {
		return nil
	}
	var found []finding
	inTable := map[string]bool{}
	for _, r := range rowsOf(m.Result) {
		inTable[r.key()] = true
		if isMisfit(r, written[r.key()]) {
			found = append(found, finding{warning: "the table row " + Quote(r.text) + " no longer fits its header"})
		}
	}
	linesA, linesB := lineSet(m.A), lineSet(m.B)
	for _, l := range linesOf(m.Result) {
		isSeen := linesA[l.text] && linesB[l.text] // by the one who broke its table
		if l.inCode || isSeen || !strings.Contains(l.text, "|") {
			continue
		}
		key := row{cells: cellsOf(l)}.key()
		if written[key] != nil && !inTable[key] {
			found = append(found, finding{warning: "the table row " + Quote(l.text) + " is no longer in its table"})
		}
		if len(found) >= MaxWarnings {
			break
		}
	}
	return found
}

func lineSet(text string) map[string]bool {
	set := map[string]bool{}
	for line := range strings.SplitSeq(text, "\n") {
		set[line] = true
	}
	return set
}

// isMisfit compares a row of the result with the places where the sides have the same cells.
func isMisfit(r row, written []row) bool {
	if len(written) == 0 { // its words were merged
		return !r.fits()
	}
	return !slices.ContainsFunc(written, func(w row) bool {
		return slices.Equal(w.header, r.header) || (r.fits() || !w.fits()) && !columnsMoved(w.header, r.header)
	})
}

// columnsMoved tells a new order of columns from new names.
func columnsMoved(before, after []string) bool {
	places := make(map[string]int, len(after))
	for i, heading := range after {
		places[heading] = i
	}
	for i, heading := range before {
		_, stays := places[heading]
		if stays && heading != "" && (i >= len(after) || after[i] != heading) {
			return true
		}
	}
	return false
}

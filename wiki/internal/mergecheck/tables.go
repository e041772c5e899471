package mergecheck

import (
	"regexp"
	"slices"
	"strings"
)

// maxColumns is the width of the widest table that is checked.
const maxColumns = 100

// row is a row of a table, below its header.
type row struct {
	text          string
	cells, header []string
}

func (r row) key() string { return strings.Join(r.cells, "|") }

func (r row) fits() bool { return len(r.cells) == len(r.header) }

var delimiterRow = regexp.MustCompile(`^[\s>]*\|?\s*:?-+:?\s*(\|\s*:?-+:?\s*)*\|?\s*$`)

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
			rows = append(rows, row{l.text, cellsOf(l.text), header})
		case strings.Count(l.text, "|") > maxColumns+1:
		case i > 0 && delimiterRow.MatchString(l.text) && len(cellsOf(l.text)) == len(cellsOf(lines[i-1].text)):
			header = cellsOf(lines[i-1].text)
		}
	}
	return rows
}

func cellsOf(text string) []string {
	text = strings.ReplaceAll(strings.Trim(text, " \t>"), `\|`, "¦")
	text = strings.TrimSuffix(strings.TrimPrefix(text, "|"), "|")
	cells := strings.Split(text, "|")
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}
	return cells
}

// misfitRows finds rows that one side wrote for a header that the other has changed.
func (m Merge) misfitRows() []finding {
	written := map[string][]row{}
	for _, r := range append(rowsOf(m.A), rowsOf(m.B)...) {
		if same := written[r.key()]; len(same) < maxWarnings && (len(same) == 0 || !slices.Equal(same[len(same)-1].header, r.header)) {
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
			found = append(found, finding{warning: "the table row " + quote(r.text) + " no longer fits its header"})
		}
	}
	linesA, linesB := lineSet(m.A), lineSet(m.B)
	for _, l := range linesOf(m.Result) {
		isSeen := linesA[l.text] && linesB[l.text] // by the one who broke its table
		if l.inCode || isSeen || !strings.Contains(l.text, "|") {
			continue
		}
		key := row{cells: cellsOf(l.text)}.key()
		if written[key] != nil && !inTable[key] {
			found = append(found, finding{warning: "the table row " + quote(l.text) + " is no longer in its table"})
		}
		if len(found) >= maxWarnings {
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

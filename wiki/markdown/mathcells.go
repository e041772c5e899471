package markdown

import (
	"bytes"

	"github.com/yuin/goldmark/text"
)

// In a table, a bar ends a cell, and \| stands for a bar. TeX has its own meanings for both.

// withoutBarEscapes cuts a formula in a cell into the parts around each backslash before a bar, as GitHub does for code.
func (s *renderState) withoutBarEscapes(formula text.Segment, source []byte) (parts []text.Segment) {
	for {
		at := bytes.Index(source[formula.Start:formula.Stop], []byte(`\|`))
		if at < 0 {
			return append(parts, formula)
		}
		s.budget.spend(costNode)
		isDouble := at > 0 && source[formula.Start+at-1] == '\\'
		if s.outline != nil && !isDouble {
			s.outline.EscapedBars = true
		}
		parts = append(parts, formula.WithStop(formula.Start+at))
		formula = formula.WithStart(formula.Start + at + 1)
	}
}

// hideFormulaBars returns a reader for the parser of tables, in which the bar of $P(A|B)$ ends no cell. That holds only
// for rows that have enough cells without such bars, so a row that fits its header is cut as on GitHub.
func (s *renderState) hideFormulaBars(delimiterRow text.Segment, rows []text.Segment, reader text.Reader) text.Reader {
	source := reader.Source()
	needed := len(innerBars(delimiterRow.Value(source)))
	for _, row := range rows {
		line := source[row.Start:row.Stop]
		if !bytes.ContainsAny(line, `$\`) {
			continue
		}
		bars := innerBars(line)
		if len(bars) <= needed {
			continue
		}
		hidden := s.withinFormulas(line, bars, source)
		if len(hidden) == 0 || len(bars)-len(hidden) < needed {
			continue
		}
		if s.forTables == nil {
			s.forTables = text.NewReader(bytes.Clone(source))
		}
		reader = s.forTables
		for _, at := range hidden {
			reader.Source()[row.Start+at] = '!'
		}
	}
	return reader
}

// innerBars returns the places of the bars between the cells of a row.
func innerBars(row []byte) (places []int) {
	first := len(row) - len(bytes.TrimLeft(row, " \t"))
	last := len(bytes.TrimRight(row, " \t\r\n")) - 1
	for at := first + 1; at < last; at++ {
		if row[at] == '|' && row[at-1] != '\\' {
			places = append(places, at)
		}
	}
	return places
}

// withinFormulas returns those of some ascending places that lie in a formula of a line.
func (s *renderState) withinFormulas(line []byte, places []int, source []byte) (within []int) {
	for at := 0; len(places) > 0; {
		length := s.enclosedLength(line[at:], source)
		isFormula := length > 0 || line[at] == '$'
		if length == 0 {
			length = s.tokenLength(line, at)
		}
		at += length
		for ; len(places) > 0 && places[0] < at; places = places[1:] {
			if isFormula {
				within = append(within, places[0])
			}
		}
	}
	return within
}

// enclosedLength returns the length of the formula between [delimiters] with which a line begins, or 0.
func (s *renderState) enclosedLength(line, source []byte) int {
	d, opens := delimitersAt(line)
	if !opens {
		return 0
	}
	rest := line[len(d.open):]
	end, closes := d.find(rest)
	if !closes || !s.isFormula(enclosed{delimiters: d, content: rest[:end]}, source) {
		return 0
	}
	return len(d.open) + end + len(d.close)
}

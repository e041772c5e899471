package markdown

import (
	"bytes"

	"github.com/yuin/goldmark/text"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// In a table, a bar ends a cell, and \| stands for a bar. TeX has its own meanings for both, and writers of links and code
// forget the backslash. wiki/web/visual/markdown/row.js has the same rules, and testdata/cells.json tests both.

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

// hideEnclosedBars returns a reader for the parser of tables, in which the bars of $P(A|B)$, [[Page|label]] and `a|b`
// end no cell. That holds only for rows with too many cells, so a row that fits its table is cut as on GitHub.
func (s *renderState) hideEnclosedBars(delimiterRow text.Segment, rows []text.Segment, reader text.Reader) text.Reader {
	source := reader.Source()
	needed := len(innerBars(delimiterRow.Value(source)))
	for _, row := range rows {
		hidden := s.enclosedBars(source[row.Start:row.Stop], needed, source)
		if len(hidden) == 0 {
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

// enclosedBars returns the places of the bars that end no cell, in a row that should have needed bars between its cells.
func (s *renderState) enclosedBars(row []byte, needed int, source []byte) []int {
	if !bytes.ContainsAny(row, "$\\[`") {
		return nil
	}
	bars := innerBars(row)
	if len(bars) <= needed {
		return nil
	}
	hidden := s.withinFormulas(row, bars, source)
	if len(bars)-len(hidden) < needed { // these dollars are prices
		hidden = nil
	}
	if len(bars)-len(hidden) == needed {
		return hidden
	}
	return append(hidden, s.withinLinksAndCode(row, bars)...)
}

// linkInCell matches a wikilink, or a link of Markdown, at the start of a text.
var linkInCell = lazyregexp.New(`^\[(?:\[[^\[\]]+\]\]|[^\[\]]*\]\([^()]*\))`)

// withinLinksAndCode returns those of some ascending places that lie in a link or a code span of a line.
func (s *renderState) withinLinksAndCode(line []byte, places []int) (within []int) {
	for at := 0; len(places) > 0; {
		length := 1
		switch line[at] {
		case '[':
			s.budget.spend(costNode)
			length = max(1, len(linkInCell.Find(line[at:min(len(line), at+maxWikilink)])))
		case '`', '\\':
			length = s.tokenLength(line, at)
		}
		at += length
		for ; len(places) > 0 && places[0] < at; places = places[1:] {
			if length > 1 {
				within = append(within, places[0])
			}
		}
	}
	return within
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

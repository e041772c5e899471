package dokuwiki

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

var (
	listItem = lazyregexp.New(`^((?:  |\t)[ \t]*)([*-])(.*)`)
	rule     = lazyregexp.New(`^\s*-{4,}\s*$`)
	// monospaced matches code, within which no cell ends.
	monospaced = lazyregexp.New(`''.+?''`)
	// tableCell matches a cell with the sign before it.
	tableCell = lazyregexp.New(`[|^][^|^]*`)
)

// blocks returns the HTML of lines with tokens.
func (c *conversion) blocks(text string) string {
	var b strings.Builder
	lines := strings.Split(text, "\n")
	for len(lines) > 0 {
		n := 1
		switch line := lines[0]; {
		case rule.MatchString(line):
			b.WriteString("<hr>")
		case isItem(line):
			n = count(lines, isItem)
			b.WriteString(c.list(lines[:n]))
		case isRow(line):
			n = count(lines, isRow)
			b.WriteString(c.table(lines[:n]))
		case isQuote(line):
			n = count(lines, isQuote)
			b.WriteString(c.quote(lines[:n]))
		case isProse(line):
			n = count(lines, isProse)
			b.WriteString("<p>" + c.line(strings.Join(lines[:n], "\n")) + "</p>")
		}
		lines = lines[n:]
	}
	return b.String()
}

// count returns how many lines at the beginning are of a kind.
func count(lines []string, is func(string) bool) (n int) {
	for n < len(lines) && is(lines[n]) {
		n++
	}
	return n
}

func isRow(line string) bool   { return strings.HasPrefix(line, "|") || strings.HasPrefix(line, "^") }
func isQuote(line string) bool { return strings.HasPrefix(line, ">") }
func isItem(line string) bool  { return listItem.MatchString(line) && !rule.MatchString(line) }

func isProse(line string) bool {
	return strings.TrimSpace(line) != "" && !isRow(line) && !isQuote(line) && !isItem(line) && !rule.MatchString(line)
}

// list returns the HTML of items. Any deeper indent begins one more level.
func (c *conversion) list(lines []string) string {
	var items []draft.Item
	var depths []int // of the open lists, as they were written
	marks := ""
	for _, line := range lines {
		item := listItem.FindStringSubmatch(line)
		depth := len(strings.ReplaceAll(item[1], "\t", "  ")) / 2
		for len(depths) > 0 && depths[len(depths)-1] >= depth {
			depths = depths[:len(depths)-1]
		}
		marks = marks[:len(depths)] + strings.ReplaceAll(item[2], "-", "#")
		depths = append(depths, depth)
		items = append(items, draft.Item{Marks: marks, HTML: c.line(item[3])})
	}
	return draft.List(items)
}

// quote returns the HTML of a quotation, whose lines stay apart.
func (c *conversion) quote(lines []string) string {
	var items []draft.Item
	for _, line := range lines {
		text := strings.TrimLeft(line, ">")
		items = append(items, draft.Item{Marks: strings.Repeat(":", len(line)-len(text)), HTML: c.line(text)})
	}
	return draft.List(items)
}

// table returns the HTML of a table. An empty cell continues the one to its left, and ":::" the one above.
func (c *conversion) table(lines []string) string {
	rows := make([][]*draft.Cell, len(lines))
	var above []*draft.Cell // by column
	for i, line := range lines {
		var here []*draft.Cell
		line = monospaced.ReplaceAllStringFunc(line, func(code string) string { return c.formats(code, false) })
		cells := tableCell.FindAllString(strings.TrimSpace(line), -1)
		if len(cells[len(cells)-1]) == 1 { // the sign that ends the row
			cells = cells[:len(cells)-1]
		}
		for column, written := range cells {
			text := strings.TrimSpace(written[1:])
			var cell *draft.Cell
			switch {
			case len(written) == 1 && column > 0:
				cell = here[column-1]
				if len(rows[i]) > 0 && rows[i][len(rows[i])-1] == cell {
					cell.Columns++
				}
			case text == ":::" && column < len(above):
				cell = above[column]
				if column == 0 || here[column-1] != cell {
					cell.Rows++
				}
			default:
				cell = &draft.Cell{HTML: c.line(text), Header: written[0] == '^', Columns: 1, Rows: 1}
				rows[i] = append(rows[i], cell)
			}
			here = append(here, cell)
		}
		above = here
	}
	return draft.Table("", rows)
}

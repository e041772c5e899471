package dokuwiki

import (
	"regexp"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/draft"
)

var (
	listItem = regexp.MustCompile(`^( {2,}|\t+)([*-])(.*)`)
	rule     = regexp.MustCompile(`^\s*-{4,}\s*$`)
	// tableCell matches a cell with the sign before it.
	tableCell = regexp.MustCompile(`[|^][^|^]*`)
)

// blocks rewrites lines with tokens as pandoc expects them: it is stricter than DokuWiki about blank lines and indents,
// and knows no merged cells.
func (c *conversion) blocks(text string) string {
	var out []string
	lines := strings.Split(text, "\n")
	for len(lines) > 0 {
		var block string
		n := 1
		switch line := lines[0]; {
		case rule.MatchString(line):
			block = "\n----\n"
		case listItem.MatchString(line):
			n = count(lines, listItem.MatchString)
			block = "\n" + c.list(lines[:n])
		case isRow(line):
			n = count(lines, isRow)
			block = "\n" + c.table(lines[:n]) + "\n"
		case isQuote(line):
			n = count(lines, isQuote)
			block = "\n" + c.quote(lines[:n])
		case strings.TrimSpace(line) != "":
			block = c.d.Text("") + strings.TrimSpace(line) // the token keeps it from beginning a block
		}
		out, lines = append(out, block), lines[n:]
	}
	return strings.Trim(strings.Join(out, "\n"), "\n")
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

// list indents each item by two spaces for each level.
func (c *conversion) list(lines []string) string {
	var b strings.Builder
	var depths []int // of the open lists, as they were written
	for _, line := range lines {
		item := listItem.FindStringSubmatch(line)
		depth := len(strings.ReplaceAll(item[1], "\t", "  ")) / 2
		for len(depths) > 0 && depths[len(depths)-1] >= depth {
			depths = depths[:len(depths)-1]
		}
		depths = append(depths, depth)
		indent := strings.Repeat("  ", min(len(depths), draft.MaxDepth))
		b.WriteString(indent + item[2] + " " + c.d.Text("") + strings.TrimSpace(item[3]) + "\n")
	}
	return b.String()
}

// quote keeps the lines of a quotation apart.
func (c *conversion) quote(lines []string) string {
	var b strings.Builder
	for _, line := range lines {
		text := strings.TrimLeft(line, ">")
		level := min(len(line)-len(text), draft.MaxDepth)
		b.WriteString(line[:level] + c.d.Block("<p>", "") + strings.TrimSpace(text) + "\n")
	}
	return b.String()
}

// table returns the token of a table. An empty cell continues the one to its left, and ":::" the one above.
func (c *conversion) table(lines []string) string {
	rows := make([][]*draft.Cell, len(lines))
	var above []*draft.Cell // by column
	for i, line := range lines {
		var here []*draft.Cell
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
	return c.d.Block(draft.Table("", rows), strings.Join(lines, "\n"))
}

package mediawiki

import (
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

func opensTable(line string) bool { return strings.HasPrefix(strings.TrimLeft(line, " \t:"), "{|") }

// cell is a cell, or the caption, while its lines are read.
type cell struct {
	header     bool
	attributes string
	ofRow      string // the attributes of the row that it begins
	lines      []string
}

// tableParts is a table while it is read.
type tableParts struct {
	outside []*cell // the caption, and text that is in no cell
	rows    [][]*cell
	ofRow   string // the attributes of a row that has no cell yet
	last    *cell  // which further lines continue
}

var (
	cellSeparator   = lazyregexp.New(`\|\|`)
	headerSeparator = lazyregexp.New(`\|\||!!`)
)

// table returns the token of the table at the beginning of lines, and how many it takes.
func (c *conversion) table(lines []string) (token string, n int) {
	c.depth++
	defer func() { c.depth-- }()
	if c.d.TooDeep(c.depth) {
		return "", len(lines)
	}
	t := &tableParts{rows: [][]*cell{nil}}
	after := ""
	for n = 1; n < len(lines); {
		line := strings.TrimSpace(lines[n])
		if rest, closes := strings.CutPrefix(line, "|}"); closes {
			after = rest
			n++
			break
		}
		if opensTable(line) {
			inner, taken := c.table(lines[n:])
			t.continueCell(inner)
			n += taken
			continue
		}
		t.read(lines[n])
		n++
	}
	return c.d.Block(c.anchor(lines[0])+styled(lines[0], c.tableHTML(t)), "") + after, n
}

func (t *tableParts) read(written string) {
	line := strings.TrimSpace(written)
	switch {
	case strings.HasPrefix(line, "|-"):
		t.rows, t.last = append(t.rows, nil), nil
		t.ofRow = line
	case strings.HasPrefix(line, "|+"):
		t.last = newCell(line[2:], false)
		t.outside = append(t.outside, t.last)
	case strings.HasPrefix(line, "|"), strings.HasPrefix(line, "!"):
		header, separator := line[0] == '!', cellSeparator
		if header {
			separator = headerSeparator
		}
		row := &t.rows[len(t.rows)-1]
		for _, text := range separator.Split(line[1:], -1) {
			t.last = newCell(text, header)
			t.last.ofRow, t.ofRow = t.ofRow, ""
			*row = append(*row, t.last)
		}
	default:
		t.continueCell(written)
	}
}

func newCell(text string, header bool) *cell {
	attributes, content, found := strings.Cut(text, "|")
	// MediaWiki drops any words before the bar, but their author meant them to be read.
	if !found || !strings.Contains(attributes, "=") && strings.TrimSpace(attributes) != "" {
		attributes, content = "", text
	}
	return &cell{header: header, attributes: attributes, lines: []string{strings.TrimSpace(content)}}
}

func (t *tableParts) continueCell(line string) {
	if t.last == nil {
		t.last = &cell{lines: []string{""}}
		t.outside = append(t.outside, t.last)
	}
	t.last.lines = append(t.last.lines, line)
}

func (c *conversion) tableHTML(t *tableParts) string {
	c.tables++
	defer func() { c.tables-- }()
	var caption strings.Builder
	for _, text := range t.outside {
		caption.WriteString(styled(text.attributes, c.cellHTML(text)))
	}
	rows := make([][]*draft.Cell, len(t.rows))
	for i, row := range t.rows {
		rowStyle := ""
		for _, in := range row {
			rowStyle += draft.Style(in.ofRow) + background(in.ofRow)
			out := &draft.Cell{HTML: c.cellHTML(in), Header: in.header, Style: background(in.attributes) + rowStyle + draft.Style(in.attributes)}
			out.Columns, _ = strconv.Atoi(valueOf(in.attributes, "colspan")) // 0 without one
			out.Rows, _ = strconv.Atoi(valueOf(in.attributes, "rowspan"))
			rows[i] = append(rows[i], out)
		}
	}
	return draft.Table(caption.String(), rows)
}

func (c *conversion) cellHTML(in *cell) string {
	text := strings.Join(in.lines, "\n")
	if anchors := c.anchor(in.ofRow) + c.anchor(in.attributes); anchors+in.lines[0] != "" {
		text = c.d.Text("") + anchors + text // it is not the beginning of a line, so it begins no list
	}
	return c.blocks(text)
}

// styled strikes or hides the HTML of blocks if the attributes say so.
func styled(attributes, blocks string) string {
	if css := draft.Style(attributes); css != "" {
		return `<div style="` + css + `">` + blocks + "</div>"
	}
	return blocks
}

var backgroundColor = lazyregexp.New(`(?i)\b(?:bgcolor\s*=\s*["']?|background(?:-color)?\s*:)\s*(#?\w{1,30}(?:\([\d\s,.]{0,30}\))?)`)

// background returns CSS for the color that attributes give a cell, so that its loss is counted.
func background(attributes string) string {
	if found := backgroundColor.FindStringSubmatch(attributes); found != nil {
		return "background:" + found[1] + ";"
	}
	return ""
}

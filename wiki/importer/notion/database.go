package notion

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/importer/website"
	"github.com/erwik/erwik/wiki/page"
)

// maxTableCells bounds the table of a database. A larger one stays a CSV file.
const maxTableCells = 20_000

func isCSV(file string) bool { return path.Ext(file) == ".csv" }

// addDatabases makes pages of the CSV files of Notion. "Title ID_all.csv" has all rows, and "Title ID.csv" those of a
// view. An export in HTML has the table in a page already.
func (n *Export) addDatabases() error {
	n.views = report.Group{Reason: "view of a database"}
	var tables []inventory.Item
	for _, s := range n.inv.Files {
		if _, id := parseFileName(s.File); id != "" && isCSV(s.File) {
			tables = append(tables, s)
		}
	}
	slices.SortFunc(tables, func(a, b inventory.Item) int { return strings.Compare(b.File, a.File) }) // "_all" comes first
	for _, s := range tables {
		title, id := parseFileName(s.File)
		other := n.byID[id]
		if other != nil { // if it stays a file, it has the rows of that page
			n.inv.Attach(s.File, inventory.Ownership{Page: other.file})
		}
		if other != nil && website.IsHTML(other.file) {
			continue
		}
		rows, err := n.readRows(s.File)
		if report.IsRefusal(err) {
			n.inv.Report.Warn(fmt.Sprintf("%v. It stays a file, instead of becoming a table", err))
			continue
		}
		if err != nil {
			return err
		}
		if other != nil {
			if other.schema != nil {
				n.byFile[s.File] = other
				n.views.Add(s.File)
				continue
			}
			other.schema = schemaOf(s.File, rows)
			title += " (table)"
		}
		n.add(s.File, id, title).schema = schemaOf(s.File, rows)
		n.inv.Pages = append(n.inv.Pages, inventory.Item{Name: strings.TrimSuffix(s.Name, ".csv"), File: s.File})
	}
	n.inv.Files = slices.DeleteFunc(n.inv.Files, func(s inventory.Item) bool { return n.byFile[s.File] != nil })
	return nil
}

// readRows reads a database, with its header. The error is a *report.Refusal if it cannot become a table.
func (n *Export) readRows(file string) ([][]string, error) {
	text, err := n.inv.ReadText(file)
	if err != nil {
		return nil, err
	}
	r := csv.NewReader(strings.NewReader(text))
	r.Comma = separatorOf(mdtext.FirstLine(text))
	rows, err := r.ReadAll()
	switch {
	case err != nil:
		return nil, report.NewRefusal(file, err)
	case len(rows) == 0:
		return nil, report.NewRefusal(file, errors.New("it is empty"))
	case int64(len(rows))*int64(len(rows[0])) > maxTableCells:
		return nil, report.NewRefusal(file, fmt.Errorf("it has more than %d cells", maxTableCells))
	}
	return rows, nil
}

// separatorOf returns the separator in a header. Spreadsheets choose it by their language.
func separatorOf(header string) rune {
	best := ','
	for _, other := range ";\t" {
		if strings.Count(header, string(other)) > strings.Count(header, string(best)) {
			best = other
		}
	}
	return best
}

// findRows finds the pages of the rows in each CSV file.
func (n *Export) findRows() error {
	for _, p := range n.pages {
		if !isCSV(p.file) {
			continue
		}
		rows, err := n.readRows(p.file)
		if err != nil {
			return err
		}
		p.rows, p.rest = n.matchRows(n.byID[p.id], rows[1:])
		n.setTemplatesAside(p)
	}
	return nil
}

// convertDatabase returns the page of a database: a pages block, and a fixed table of the rows that have no pages. Those
// get none, since a view of another database has only such rows, and their pages lie elsewhere.
func (n *Export) convertDatabase(ctx context.Context, item inventory.Item) (string, error) {
	p := n.byFile[item.File]
	folder := n.folderOfRows(p.rows)
	if folder == "" {
		return n.convertWholeTable(ctx, p.file)
	}
	block := "```pages\n" + blockOf(item.Name, folder, p.schema.columns[1:], len(p.rows)) + "```\n"
	if len(p.rest) == 0 {
		return block, nil
	}
	return n.convertTable(ctx, p.file, block+"\n", slices.Concat([][]string{p.schema.columns}, p.rest))
}

func (n *Export) convertWholeTable(ctx context.Context, file string) (string, error) {
	rows, err := n.readRows(file)
	if err != nil {
		return "", err
	}
	return n.convertTable(ctx, file, "", rows)
}

// convertTable returns a fixed table behind some text. The titles of its rows lead to their pages, as long as the page
// has room for that.
func (n *Export) convertTable(ctx context.Context, file, above string, rows [][]string) (string, error) {
	database := n.byID[n.byFile[file].id]
	text := above + n.tableOf(rows, n.children[database])
	if len(text) > page.MaxText {
		text = above + n.tableOf(rows, nil)
	}
	if len(text) > page.MaxText {
		return "", report.NewRefusal(file, fmt.Errorf("its table has more than %d bytes; split it", page.MaxText))
	}
	cells := strings.Join(slices.Concat(rows...), "\n")
	return text, n.inv.Measure(ctx, file, unshown.ReplaceAllString(cells, " "), text)
}

// tableOf writes rows as a table. pages are those of the rows, by the letters of their titles.
func (n *Export) tableOf(rows [][]string, pages map[string][]*exportPage) string {
	var b strings.Builder
	for i, row := range rows {
		cells := make([]string, len(row))
		for column, value := range row {
			cells[column] = n.cellOf(value)
		}
		if i > 0 {
			cells[0] = n.linkRow(cells[0], row[0], pages[lettersOf(segmentOf(row[0]))])
		}
		b.WriteString("| " + strings.Join(cells, " | ") + " |\n")
		if i == 0 {
			b.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
	return b.String()
}

// linkRow makes a link of the title of a row, if just one page has it.
func (n *Export) linkRow(cell, title string, pages []*exportPage) string {
	if len(pages) > 1 {
		pages = slices.DeleteFunc(slices.Clone(pages), func(p *exportPage) bool { return p.title != segmentOf(title) })
	}
	if len(pages) != 1 {
		return cell
	}
	words := mdtext.Escape(strings.Join(strings.Fields(title), " "))
	if words == "" {
		words = pages[0].title
	}
	return "[" + words + "](" + mdtext.Address(n.inv.NameOf(pages[0].file)) + ")"
}

func (n *Export) cellOf(value string) string {
	var lines []string
	for line := range strings.Lines(strings.TrimSpace(value)) {
		line = strings.TrimSpace(line)
		if bareAddress.MatchString(line) {
			lines = append(lines, "<"+line+">")
		} else {
			lines = append(lines, n.linkRelations(line, mdtext.Escape))
		}
	}
	return strings.Join(lines, "<br>")
}

package notion

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// This file reads the rows of a database from its CSV file, and from their pages in Markdown.

// schema is what the CSV file of a database says about its columns.
type schema struct {
	file    string
	columns []string        // the first has the titles
	lists   map[string]bool // the columns that look like multi-selects
}

// maxOption is how many characters an option of a multi-select is taken to have at most.
const maxOption = 40

func schemaOf(file string, rows [][]string) *schema {
	s := &schema{file: file, columns: rows[0], lists: map[string]bool{}}
	for i, column := range s.columns {
		s.lists[column] = isTags(column) || isMultiSelect(rows[1:], i)
	}
	return s
}

// isMultiSelect guesses, since the file has no types: the cells have short parts between commas, one of which also
// stands in a cell that differs.
func isMultiSelect(rows [][]string, column int) bool {
	firstCell := map[string]string{}
	recurs := false
	for _, row := range rows {
		cell := row[column]
		if dayAndYear.MatchString(cell) || strings.Contains(cell, "\n") {
			return false
		}
		for option := range strings.SplitSeq(cell, ", ") {
			if utf8.RuneCountInString(option) > maxOption || strings.HasSuffix(option, ".") {
				return false
			}
			if firstCell[option] == "" {
				firstCell[option] = cell
			}
			recurs = recurs || option != "" && firstCell[option] != cell
		}
	}
	return recurs
}

var (
	dayAndYear   = lazyregexp.New(`\d, \d{4}\b`)
	markdownLink = lazyregexp.New(`!?\[([^\[\]\n]*)\]\(((?:[^\s()]|\([^\s()]*\))+)\)`)
	// otherColumn matches the line of a property that a view has hidden.
	otherColumn = lazyregexp.New(`^([^:\s][^:]{0,59}): `)
)

// cell is the text of a row in one column.
type cell struct{ column, text string }

// cutCells takes the lines "Column: value" below the title out of the page of a row.
func (s *schema) cutCells(text string) (cells []cell, rest string) {
	title, body, found := strings.Cut(text, "\n\n")
	if !found || !strings.HasPrefix(title, "# ") || strings.Contains(title, "\n") {
		return nil, text
	}
	head, body, _ := strings.Cut(body, "\n\n")
	lines := strings.Split(strings.TrimSuffix(head, "\n"), "\n")
	if !slices.ContainsFunc(lines, func(line string) bool { return s.columnOf(line) != "" }) {
		return nil, text
	}
	for _, line := range lines {
		column := s.columnOf(line)
		if hidden := otherColumn.FindStringSubmatch(line); column == "" && hidden != nil && !strings.HasSuffix(s.file, "_all.csv") {
			column = hidden[1]
		}
		switch {
		case column != "":
			cells = append(cells, cell{column, line[len(column+": "):]})
		case len(cells) > 0: // a further line of a value
			cells[len(cells)-1].text += "\n" + line
		default:
			return nil, text
		}
	}
	if body == "" {
		return cells, title + "\n"
	}
	return cells, title + "\n\n" + body
}

// columnOf returns the column whose value a line begins, or "".
func (s *schema) columnOf(line string) (longest string) {
	for _, column := range s.columns {
		if len(column) > len(longest) && strings.HasPrefix(line, column+": ") {
			longest = column
		}
	}
	return longest
}

// fieldsOf returns the fields of a row from the cells in its page.
func (n *Export) fieldsOf(p *exportPage, s *schema, cells []cell) (fields []field) {
	for _, c := range cells {
		// An empty line in a value has ended the cells of the page.
		if at := slices.Index(s.columns, c.column); at >= 0 && p.cells != nil && strings.HasPrefix(p.cells[at], c.text+"\n") {
			c.text = p.cells[at]
		}
		fields = append(fields, n.fieldOf(p.file, c, s.lists[c.column]))
	}
	return fields
}

// complete adds to the fields of a page what only the CSV file has, and puts them into the order of its columns.
func (n *Export) complete(p *exportPage, fields []field) (all []field) {
	database := n.parent(p.file)
	if database == nil || database.schema == nil {
		return fields
	}
	s, rest := database.schema, slices.Clone(fields)
	for i := 1; i < len(s.columns); i++ {
		f := field{name: s.columns[i]}
		if at := slices.IndexFunc(rest, func(own field) bool { return own.name == f.name }); at >= 0 {
			f = rest[at]
			rest = slices.Delete(rest, at, at+1)
		}
		if len(f.values) == 0 && p.cells != nil {
			f = n.fieldOf(s.file, cell{f.name, p.cells[i]}, s.lists[f.name])
		}
		all = append(all, f)
	}
	return append(all, rest...)
}

// fieldOf reads a cell that stands in a file.
func (n *Export) fieldOf(file string, c cell, isList bool) field {
	text := strings.TrimSpace(c.text)
	if text == "" {
		return field{name: c.column}
	}
	if links := n.linksOf(file, text); links != nil {
		return field{name: c.column, values: links}
	}
	text = markdownLink.ReplaceAllStringFunc(text, func(link string) string {
		found := markdownLink.FindStringSubmatch(link)
		return n.linkOf(file, found[1], found[2])
	})
	if isList {
		return field{name: c.column, values: strings.Split(text, ", "), isList: true}
	}
	return field{name: c.column, values: []string{text}}
}

// linksOf returns the links of a cell that has only relations, or only the paths of attachments. Otherwise it is nil.
func (n *Export) linksOf(file, text string) (links []string) {
	if relations := notionRelation.FindAllStringSubmatch(text, -1); notionRelation.ReplaceAllString(text, "") == "" {
		for _, found := range relations {
			links = append(links, n.linkOf(file, found[1], found[2]))
		}
		return links
	}
	for address := range strings.SplitSeq(text, ", ") {
		if strings.ContainsAny(address, " \n") || !strings.Contains(address, ".") || n.nameAt(file, address) == "" {
			return nil
		}
		links = append(links, n.linkOf(file, "", address))
	}
	return links
}

// matchRows finds the pages of the rows of a database, and returns the rows that have none. Rows with equal titles
// cannot be told apart, but their pages have their cells, too.
func (n *Export) matchRows(database *exportPage, rows [][]string) (pages []*exportPage, rest [][]string) {
	keyOf := func(row []string) string { return lettersOf(segmentOf(row[0])) }
	equal := map[string]int{}
	for _, row := range rows {
		equal[keyOf(row)]++
	}
	used := map[string]int{}
	for _, row := range rows {
		key := keyOf(row)
		named := n.children[database][key]
		if len(named) < equal[key] || isCSV(named[used[key]].file) {
			rest = append(rest, row)
			continue
		}
		if len(named) == 1 {
			named[0].cells = row
		}
		pages = append(pages, named[used[key]])
		used[key]++
	}
	return pages, rest
}

package notion

import (
	"bytes"
	"io"
	"path"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/wiki/fromhtml"
)

// This file reads databases and their rows from an export in HTML.

// EditHTML prepares a page in HTML for its conversion. It takes out the properties of a row, which it returns as front
// matter, and puts pages blocks in the place of databases. name is that of the page in the wiki.
func (n *Export) EditHTML(file, name string, source []byte) (edited []byte, frontMatter string) {
	p := n.byFile[file]
	if p == nil {
		return source, ""
	}
	root := parseIfDatabase(source)
	if root == nil {
		frontMatter, _ = frontMatterOf(n.complete(p, nil))
		return source, frontMatter
	}
	fields, table := n.propertiesIn(file, root)
	frontMatter, fits := frontMatterOf(n.complete(p, fields))
	switch {
	case !fits:
		frontMatter = ""
	case table != nil:
		table.Parent.RemoveChild(table)
	}
	p.rows = nil
	databases := elements(root, atom.Table, "collection-content")
	for _, table := range databases[:min(len(databases), blocksInEachPage)] {
		p.rows = append(p.rows, n.replaceTable(name, table)...)
	}
	var out bytes.Buffer
	if err := html.Render(&out, root); err != nil {
		return source, ""
	}
	return out.Bytes(), frontMatter
}

// parseIfDatabase returns nil for a page with neither a database nor properties, and for one that the conversion will
// refuse. The source is UTF-8.
func parseIfDatabase(source []byte) *html.Node {
	if !bytes.Contains(source, []byte(`"properties"`)) && !bytes.Contains(source, []byte("collection-content")) {
		return nil
	}
	if _, err := fromhtml.Read(source); err != nil { // it bounds the tree
		return nil
	}
	root, _ := html.Parse(bytes.NewReader(source)) // nil after an error
	return root
}

// propertiesIn returns the properties of a row, and their table, which is nil in any other page.
func (n *Export) propertiesIn(file string, root *html.Node) (fields []field, table *html.Node) {
	tables := elements(root, atom.Table, "properties")
	if len(tables) == 0 {
		return nil, nil
	}
	for _, row := range elements(tables[0], atom.Tr, "") {
		names, cells := elements(row, atom.Th, ""), elements(row, atom.Td, "")
		if len(names) != 1 || len(cells) != 1 {
			return nil, nil
		}
		f := field{name: wordsIn(names[0], nil), values: n.valuesIn(file, cells[0])}
		f.isList = hasClass(row, "property-row-multi_select")
		fields = append(fields, f)
	}
	return fields, tables[0]
}

// valuesIn returns the options, people or links of a cell that has nothing else, and otherwise its text.
func (n *Export) valuesIn(file string, cell *html.Node) (values []string) {
	link := func(words, address string) string { return n.linkOf(file, words, address) }
	var parts []string
	for part := range cell.Descendants() {
		if part.DataAtom == atom.A || hasClass(part, "selected-value") || hasClass(part, "user") {
			parts = append(parts, wordsIn(part, nil))
			values = append(values, wordsIn(part, link))
		}
	}
	if len(values) > 0 && lettersOf(strings.Join(parts, "")) == lettersOf(wordsIn(cell, nil)) {
		return values
	}
	if whole := wordsIn(cell, link); whole != "" {
		return []string{whole}
	}
	return nil
}

// wordsIn returns the text of an element without its icons. link writes its links; nil leaves only their words.
func wordsIn(n *html.Node, link func(words, address string) string) string {
	var b strings.Builder
	writeWords(&b, n, link)
	return strings.TrimSpace(b.String())
}

func writeWords(b *strings.Builder, n *html.Node, link func(words, address string) string) {
	switch {
	case n.Type == html.TextNode:
		b.WriteString(n.Data)
	case hasClass(n, "icon"), n.DataAtom == atom.Style:
	case n.DataAtom == atom.Time && n.FirstChild != nil && n.FirstChild == n.LastChild:
		b.WriteString(strings.TrimPrefix(wordsIn(n.FirstChild, nil), "@"))
	case n.DataAtom == atom.Br:
		b.WriteByte('\n')
	case hasClass(n, "checkbox-on"): // as the CSV file has it
		b.WriteString("Yes")
	case hasClass(n, "checkbox-off"):
		b.WriteString("No")
	case n.DataAtom == atom.Annotation && n.FirstChild != nil:
		b.WriteString("$" + wordsIn(n.FirstChild, nil) + "$")
	case hasClass(n, "katex-html"), n.Data == "mrow": // the annotation has the formula
	case n.DataAtom == atom.Img && link != nil:
		b.WriteString(link("", attribute(n, "src")))
	case n.DataAtom == atom.A && link != nil:
		b.WriteString(link(wordsIn(n, nil), attribute(n, "href")))
	default:
		for child := range n.ChildNodes() {
			writeWords(b, child, link)
		}
	}
}

// replaceTable puts a pages block before the table of a database, and leaves only those rows in the table that the block
// does not show in full. It returns the pages of the others. A view that lacks some pages of their folder stays as it is.
func (n *Export) replaceTable(holder string, table *html.Node) (pages []*exportPage) {
	var columns []string
	for _, head := range elements(table, atom.Th, "") {
		columns = append(columns, wordsIn(head, nil))
	}
	var shown []*html.Node
	linked, titleAt, hasRest := map[*exportPage]bool{}, 0, false
	for _, row := range elements(table, atom.Tr, "") {
		cells := elements(row, atom.Td, "")
		if len(cells) == 0 {
			continue
		}
		p, at := n.pageOfRow(cells)
		linked[p] = true
		if p == nil || len(cells) != len(columns) || !n.hasCells(p, columns, cells, at) {
			hasRest = true
			continue
		}
		pages, shown, titleAt = append(pages, p), append(shown, row), at
	}
	folder := n.folderOfRows(pages)
	isLacking := func(p *exportPage) bool { return !linked[p] && path.Dir(n.inv.NameOf(p.file)) == folder }
	if folder == "" || slices.ContainsFunc(n.pages, isLacking) {
		return nil
	}
	lines := blockOf(holder, folder, slices.Delete(columns, titleAt, titleAt+1), len(pages))
	table.Parent.InsertBefore(codeBlock("pages", lines), table)
	for _, row := range shown {
		row.Parent.RemoveChild(row)
	}
	if !hasRest {
		table.Parent.RemoveChild(table)
	}
	return pages
}

// pageOfRow returns the page to which the title among some cells leads, or nil, and the place of that title.
func (n *Export) pageOfRow(cells []*html.Node) (p *exportPage, at int) {
	at = slices.IndexFunc(cells, func(cell *html.Node) bool { return hasClass(cell, "cell-title") })
	if at < 0 {
		return nil, at
	}
	links := elements(cells[at], atom.A, "")
	if len(links) == 0 {
		return nil, at
	}
	return n.pageAt(attribute(links[0], "href")), at
}

// hasCells reports whether the page of a row gets a property for each cell that has words, except for its title.
func (n *Export) hasCells(p *exportPage, columns []string, cells []*html.Node, titleAt int) bool {
	fields := n.complete(p, n.readProperties(p.file))
	for i, cell := range cells {
		isThere := func(f field) bool { return f.name == columns[i] && len(f.values) > 0 }
		if i != titleAt && len(n.valuesIn(p.file, cell)) > 0 && !slices.ContainsFunc(fields, isThere) {
			return false
		}
	}
	_, fits := frontMatterOf(fields)
	return fits
}

// readProperties returns none for a page that cannot be read. Its own conversion reports why.
func (n *Export) readProperties(file string) []field {
	content, _, err := n.inv.Open(file)
	if err != nil {
		return nil
	}
	defer content.Close()
	source, err := io.ReadAll(io.LimitReader(content, fromhtml.MaxHTML+1))
	if err != nil {
		return nil
	}
	if source, err = fromhtml.Decode(source); err != nil {
		return nil
	}
	root := parseIfDatabase(source)
	if root == nil {
		return nil
	}
	fields, _ := n.propertiesIn(file, root)
	return fields
}

func codeBlock(language, lines string) *html.Node {
	code := &html.Node{Type: html.ElementNode, Data: "code", DataAtom: atom.Code}
	code.Attr = []html.Attribute{{Key: "class", Val: "language-" + language}}
	code.AppendChild(&html.Node{Type: html.TextNode, Data: lines})
	pre := &html.Node{Type: html.ElementNode, Data: "pre", DataAtom: atom.Pre}
	pre.AppendChild(code)
	return pre
}

// elements returns those below root that have a tag, and the class unless that is empty.
func elements(root *html.Node, tag atom.Atom, class string) (found []*html.Node) {
	for n := range root.Descendants() {
		if n.DataAtom == tag && (class == "" || hasClass(n, class)) {
			found = append(found, n)
		}
	}
	return found
}

func hasClass(n *html.Node, class string) bool {
	return slices.Contains(strings.Fields(attribute(n, "class")), class)
}

func attribute(n *html.Node, key string) string {
	for _, a := range n.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}

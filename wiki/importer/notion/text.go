package notion

import (
	"context"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/page"
)

var (
	// notionLink matches the address of a link to a page: its file, whose brackets need not be paired, or its
	// address on the server.
	notionLink = lazyregexp.New(`\]\((?:https://(?:www\.|app\.)?notion\.(?:so|com)/|https://[\w-]+\.notion\.site/)?` +
		`[^\s\[\]:]*?([0-9a-f]{32})(?:(?:_all)?\.(?:md|csv|html))?(?:[?#][^\s()]*)?\)`)
	// notionRelation matches how a property names another page: "Title (address)".
	notionRelation = lazyregexp.New(`([^,\s][^\n]*?) \((\S*?([0-9a-f]{32})(?:\.md|\.csv|\.html|\?pvs=\d+)?)\)(, |$)`)
	// unshown matches what Notion does not show: the tags of callouts, and the addresses of relations.
	unshown     = lazyregexp.New(`<aside>\s*(<img[^>]*>)?|</aside>| \(\S*[0-9a-f]{32}\S*\)`)
	calloutIcon = lazyregexp.New(`^(?:<img src="[^"]*"[^>]*>|([\p{So}\p{Sk}ℹ‼⁉\x{FE0F}\x{200D}]+))[ \t]*`)
	bareAddress = lazyregexp.New(`^https?://[^\s<>|]+$`)
)

// ReadPage returns a Markdown page or a database of the export as the wiki gets it.
func (n *Export) ReadPage(ctx context.Context, p inventory.Item) (api.ImportItem, error) {
	if isCSV(p.File) {
		text, err := n.convertDatabase(ctx, p)
		return api.ImportItem{Path: p.Name, Text: text}, err
	}
	database := n.parent(p.File)
	if database == nil || database.schema == nil {
		return n.ReadFixed(ctx, p)
	}
	source, err := n.inv.ReadText(p.File)
	if err != nil {
		return api.ImportItem{}, err
	}
	row := n.byFile[p.File]
	cells, _ := database.schema.cutCells(source)
	frontMatter, fits := frontMatterOf(n.complete(row, n.fieldsOf(row, database.schema, cells)))
	if !fits || len(frontMatter)+len(source) > page.MaxText || frontmatter.Length([]byte(source)) > 0 {
		return n.ReadFixed(ctx, p)
	}
	text, err := n.inv.ReadMarkdown(ctx, p, n.Find)
	if err != nil {
		return api.ImportItem{}, err
	}
	_, text = database.schema.cutCells(text)
	text, err = n.convertPage(ctx, p, text, nil)
	return api.ImportItem{Path: p.Name, Text: frontMatter + text}, err
}

// ReadFixed is ReadPage with a fixed table for a database, and a list in the text for the properties of a row. Release
// 0.7.0 wrote all pages so, and they are recognized by it.
func (n *Export) ReadFixed(ctx context.Context, p inventory.Item) (api.ImportItem, error) {
	if isCSV(p.File) {
		text, err := n.convertWholeTable(ctx, p.File)
		return api.ImportItem{Path: p.Name, Text: text}, err
	}
	text, err := n.inv.ReadMarkdown(ctx, p, n.Find)
	if err != nil {
		return api.ImportItem{}, err
	}
	var listed []string
	if database := n.parent(p.File); database != nil && database.schema != nil {
		listed = database.schema.columns
	}
	text, err = n.convertPage(ctx, p, text, listed)
	return api.ImportItem{Path: p.Name, Text: text}, err
}

// convertPage converts the text of a page, and reports the words that get lost. The values of columns become a list.
func (n *Export) convertPage(ctx context.Context, p inventory.Item, text string, columns []string) (string, error) {
	converted, err := n.keepTitle(ctx, p, n.convertMarkdown(p, text, columns))
	if err != nil {
		return "", err
	}
	return converted, n.inv.MeasureRewrite(ctx, p.File, unshown.ReplaceAllString(text, " "), converted)
}

// convertMarkdown rewrites the links to pages, the callouts and the properties in a Markdown page of Notion.
func (n *Export) convertMarkdown(p inventory.Item, text string, columns []string) string {
	text = mdtext.MapProse(text, func(line string) string {
		return notionLink.ReplaceAllStringFunc(line, func(link string) string {
			target := n.byID[notionLink.FindStringSubmatch(link)[1]]
			if target == nil {
				return link
			}
			return "](" + mdtext.Address(n.inv.NameOf(target.file)) + ")"
		})
	})
	text = n.listProperties(text, columns)
	return convertCallouts(n.mendStars(p.File, text))
}

// keepTitle makes the heading that begins text the title of the page p. Notion's sections may have the same level.
func (n *Export) keepTitle(ctx context.Context, p inventory.Item, text string) (string, error) {
	title, err := n.inv.TitleOf(ctx, mdtext.FirstLine(text))
	if err != nil {
		return "", err
	}
	return n.inv.AddTitle(ctx, p, text, title)
}

// listProperties makes a list of the lines "Column: value" below the title of a row. They would run together.
func (n *Export) listProperties(text string, columns []string) string {
	title, body, found := strings.Cut(text, "\n\n")
	if !found || !strings.HasPrefix(title, "# ") || strings.Contains(title, "\n") {
		return text
	}
	var list strings.Builder
	for line := range strings.Lines(body) {
		line = strings.TrimSuffix(line, "\n")
		at := slices.IndexFunc(columns, func(column string) bool { return strings.HasPrefix(line, column+": ") })
		if line == "" || at < 0 && list.Len() == 0 {
			break
		}
		body = body[min(len(body), len(line)+1):]
		if at < 0 { // a further line of a value
			list.WriteString("  " + line + "\n")
			continue
		}
		value := n.linkRelations(line[len(columns[at]+": "):], func(text string) string { return text })
		list.WriteString("- **" + mdtext.Escape(columns[at]) + ":** " + value + "\n")
	}
	return title + "\n\n" + list.String() + body
}

// linkRelations makes links of the pages that the value of a property names. The rest goes through plain.
func (n *Export) linkRelations(value string, plain func(string) string) string {
	var b strings.Builder
	done := 0
	for _, at := range notionRelation.FindAllStringSubmatchIndex(value, -1) {
		address := value[at[4]:at[5]]
		if target := n.byID[value[at[6]:at[7]]]; target != nil {
			address = mdtext.Address(n.inv.NameOf(target.file))
		}
		b.WriteString(plain(value[done:at[0]]))
		b.WriteString("[" + mdtext.Escape(value[at[2]:at[3]]) + "](<" + address + ">)")
		done = at[8]
	}
	return b.String() + plain(value[done:])
}

// convertCallouts makes callouts of <aside>, in which Markdown would stay raw.
func convertCallouts(text string) string {
	if !strings.Contains(text, "</aside>") {
		return text
	}
	var b strings.Builder
	var code mdtext.Fence
	var indents []string // of the open callouts
	opening := false     // the icon may follow
	for line := range strings.Lines(text) {
		marks := ""
		for _, indent := range indents {
			line = strings.TrimPrefix(line, indent)
			marks += indent + "> "
		}
		words := strings.TrimSpace(line)
		if opening {
			icon := calloutIcon.FindStringSubmatch(words)
			if icon == nil {
				icon = []string{"", ""}
			}
			b.WriteString(strings.TrimSpace("[!note] "+icon[1]) + "\n")
			words = words[len(icon[0]):]
			line, opening = words+"\n", false
		}
		switch {
		case code.Holds(line):
			b.WriteString(marks + line)
		case words == "<aside>" && len(indents) < maxCallouts:
			indent := line[:strings.IndexByte(line, '<')]
			indents, opening = append(indents, indent), true
			b.WriteString(marks + indent + "> ")
		case words == "</aside>" && len(indents) > 0:
			indents = indents[:len(indents)-1]
		case words == "" && marks != "":
			b.WriteString(strings.TrimRight(marks, " ") + "\n")
		default:
			b.WriteString(marks + line)
		}
	}
	return b.String()
}

// maxCallouts is how deeply callouts are nested.
const maxCallouts = 8

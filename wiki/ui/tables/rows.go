package tables

import (
	"html"
	"html/template"
	"strings"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/server"
)

// maxUnbroken is the length of the longest value that stays on one line, such as a date or an amount.
const maxUnbroken = 12

// rows returns the HTML of the rows for pages, as far as there is room, and how many those are. A template would take
// several times as long for their cells.
func (e *Expander) rows(pages []property.Page, columns []string) (rows template.HTML, count int, err error) {
	var b strings.Builder
	for ; count < len(pages) && e.bytes+b.Len() < maxBytes; count++ {
		if err := e.writeRow(&b, &pages[count], columns); err != nil {
			return "", 0, err
		}
	}
	e.bytes += b.Len()
	return template.HTML(b.String()), count, nil
}

func (e *Expander) writeRow(b *strings.Builder, p *property.Page, columns []string) error {
	name := page.Name(p.Name)
	b.WriteString(`<tr><td dir="auto"><a href="` + html.EscapeString(server.PageURL(name)) + `" class="wikilink">`)
	b.WriteString(html.EscapeString(p.Title) + "</a>")
	switch {
	case p.InConflict:
		b.WriteString(` <span class="badge late">` + html.EscapeString(e.lang.T("In conflict")) + "</span>")
	case p.Archived:
		b.WriteString(` <span class="badge">` + html.EscapeString(e.lang.T("Archived")) + "</span>")
	case p.Review.IsPast(e.today):
		b.WriteString(` <span class="badge late">` + html.EscapeString(e.lang.T("Review overdue")) + "</span>")
	}
	b.WriteString("</td>")
	links := e.wiki.Catalog.LinksOf(name)
	for _, column := range columns {
		values, cell := p.Values(column), `<td dir="auto">`
		if len(values) == 1 && len(values[0]) <= maxUnbroken {
			cell = `<td dir="auto" class="short">`
		}
		b.WriteString(cell)
		for i, value := range values {
			shown, err := e.wiki.Markdown.PropertyHTML(e.r.Context(), value, links)
			if err != nil {
				return err
			}
			if i > 0 {
				b.WriteString(", ")
			}
			b.WriteString(shown)
		}
		b.WriteString("</td>")
	}
	b.WriteString("</tr>\n")
	return nil
}

package reading

import (
	"fmt"
	"html"
	"html/template"
	"net/http"
	"strings"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/ui/tables"
	"github.com/erwik/erwik/wiki/web"
)

// docs/reference/limits.md lists these limits of a printed section.
const (
	maxSectionPages     = 300
	maxSectionMegabytes = 4 // of Markdown and HTML together; the page that passes it is the last
)

// Section serves GET /{page}?print: the named page or folder with all pages below it, in the order of the tree, under a
// table of contents. If a limit leaves pages out, the screen and the paper say so.
func (h *Handler) Section(w http.ResponseWriter, r *http.Request, name page.Name) error {
	h.renderer.AwaitCatalog(r.Context())
	place := page.Name(h.Wiki.Catalog.StandsFor(name))
	names, total := h.Wiki.Catalog.Section(string(place), h.Wiki.Order().Of, maxSectionPages)
	if len(names) == 0 {
		return fmt.Errorf("print %q: %w", name, page.ErrNoPage)
	}
	show := screens.Section{
		Chrome: h.Layout.PageChrome(r, name, "print"), Total: total,
		MaxPages: maxSectionPages, MaxMegabytes: maxSectionMegabytes,
	}
	show.Chrome.Title, show.Chrome.Missing = h.Titles.Of(place), true // it offers no edit
	size, ofPages := 0, tables.New(h.Wiki, h.Layout, h.renderer, r)
	for _, below := range names {
		if size > maxSectionMegabytes<<20 {
			break
		}
		p, err := h.Wiki.Pages.Page(r.Context(), below)
		if err != nil {
			return err
		}
		if !p.Live { // the catalog has not heard of its deletion yet
			show.Total--
			continue
		}
		printed, err := h.sectionPage(r, p, ofPages)
		if err != nil {
			return err
		}
		printed.Depth = strings.Count(h.Wiki.Catalog.StandsFor(below), "/") - strings.Count(string(place), "/")
		show.Pages = append(show.Pages, printed)
		size += len(p.Text) + len(printed.Body)
	}
	return h.Layout.Respond(w, r, http.StatusOK, show)
}

// sectionPage renders p as one of several pages on a screen.
func (h *Handler) sectionPage(r *http.Request, p *page.Page, ofPages *tables.Expander) (screens.SectionPage, error) {
	doc, err := h.renderer.Part(r.Context(), p.Name, p.Text)
	if err != nil {
		return screens.SectionPage{}, err
	}
	body, err := h.withTables(r, ofPages, p.Name, doc.HTML)
	if err != nil {
		return screens.SectionPage{}, err
	}
	address := server.PageURL(p.Name)
	linked := strings.ReplaceAll(string(body), ` href="#`, ` href="`+html.EscapeString(address)+"#") // a part has no ids
	title, heading := headingOf(doc, page.Name(h.Wiki.Catalog.StandsFor(p.Name)).Title())
	return screens.SectionPage{
		Link:     web.Link{URL: address, Text: title},
		Heading:  heading,
		Body:     template.HTML(linked),
		Lang:     property.Language(p.Text),
		Conflict: p.Conflict,
		Archived: property.Read(p.Text).IsArchived(),
	}, nil
}

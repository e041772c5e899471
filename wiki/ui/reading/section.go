package reading

import (
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/markdown"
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
	places := map[string]bool{string(place): true}                    // those that have a chapter
	chapters := map[string]int{}                                      // the index in show.Pages, by the names that lead to a page
	size, ofPages := 0, tables.New(h.Wiki, h.Layout, h.renderer, r)
	for _, below := range names {
		if size > maxSectionMegabytes<<20 {
			break
		}
		if page.IsFolderTemplate(string(below)) && below != name {
			show.Total--
			continue
		}
		p, err := h.Wiki.Pages.Page(r.Context(), below)
		if err != nil {
			return err
		}
		if !p.Live { // the catalog has not heard of its deletion yet
			show.Total--
			continue
		}
		at := h.Wiki.Catalog.StandsFor(below)
		for _, folder := range foldersBetween(string(place), at) {
			if !places[folder] {
				places[folder] = true
				show.Pages = append(show.Pages, h.folderChapter(folder, depthBelow(place, folder)))
			}
		}
		printed, err := h.sectionPage(r, p, ofPages, chapterID(len(show.Pages)))
		if err != nil {
			return err
		}
		printed.Depth = depthBelow(place, at)
		places[at] = true
		chapters[string(below)], chapters[at] = len(show.Pages), len(show.Pages)
		show.Pages = append(show.Pages, printed)
		show.Printed++
		size += len(p.Text) + len(printed.Body)
	}
	linkWithin(show.Pages, chapters)
	return h.Layout.Respond(w, r, http.StatusOK, show)
}

func depthBelow(top page.Name, place string) int {
	return strings.Count(place, "/") - strings.Count(string(top), "/")
}

// foldersBetween returns the folders below top in which place lies, from the outermost.
func foldersBetween(top, place string) (folders []string) {
	for folder := page.Name(place).Folder(); len(folder) > len(top); folder = page.Name(folder).Folder() {
		folders = append(folders, folder)
	}
	slices.Reverse(folders)
	return folders
}

// folderChapter returns the heading of a folder that has no page. Without it, the folder's pages would seem to belong
// to the chapter before them.
func (h *Handler) folderChapter(folder string, depth int) screens.SectionPage {
	name := page.Name(folder)
	title, heading := headingOf(&markdown.Document{}, name.Title())
	return screens.SectionPage{Link: web.Link{URL: server.PageURL(name), Text: title}, Heading: heading, Depth: depth}
}

// sectionPage renders p as the chapter with an id. That becomes the prefix of the ids in it, which could repeat.
func (h *Handler) sectionPage(r *http.Request, p *page.Page, ofPages *tables.Expander, id string) (screens.SectionPage, error) {
	doc, err := h.renderer.Whole(r.Context(), p.Name, p.Text)
	if err != nil {
		return screens.SectionPage{}, err
	}
	body, err := h.withTables(r, ofPages, p.Name, []byte(withPrefixedIDs(string(doc.HTML), id)))
	if err != nil {
		return screens.SectionPage{}, err
	}
	title, heading := headingOf(doc, page.Name(h.Wiki.Catalog.StandsFor(p.Name)).Title())
	return screens.SectionPage{
		Link:     web.Link{URL: server.PageURL(p.Name), Text: title},
		Heading:  template.HTML(withPrefixedIDs(string(heading), id)),
		Body:     template.HTML(body),
		Lang:     property.Language(p.Text),
		Conflict: p.Conflict,
		Archived: property.Read(p.Text).IsArchived(),
	}, nil
}

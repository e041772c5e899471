package listing

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Orphans serves GET /-/orphans, the list of pages to which no other page links.
func (h *Handler) Orphans(w http.ResponseWriter, r *http.Request) error {
	show := &web.List{
		Notices: h.awaitLists(w, r), Chrome: h.Layout.Chrome(r, h.Lang.T("Pages without links to them")),
		Intro: h.Lang.T("Readers find these pages only by search or in their folder."), Empty: h.Lang.T("Every page has a link to it."),
	}
	names, next := h.Wiki.Catalog.Orphans(cursorOf(r), listLength)
	return h.namesPage(w, r, show, names, next)
}

// Wanted serves GET /-/wanted, the list of pages that are linked to but do not exist. Each entry names one linking
// page, and counts the others.
func (h *Handler) Wanted(w http.ResponseWriter, r *http.Request) error {
	skip, err := server.SkipOf(r)
	if err != nil {
		return err
	}
	show := &web.List{Chrome: h.Layout.Chrome(r, h.Lang.T("Wanted pages")), Intro: h.Lang.T("Other pages link to these, but they are not written yet."), Empty: h.Lang.T("No page is missing.")}
	show.Notices = h.awaitLists(w, r)
	wanted, more := h.Wiki.Catalog.Wanted(skip, listLength)
	if more {
		show.NextURL = "/-/wanted?cursor=" + strconv.Itoa(skip+listLength)
	}
	for _, m := range wanted {
		note := h.Lang.T("Linked from %s", m.From[0])
		if more := len(m.From) - 1; more > 0 {
			note = h.Lang.T("Linked from %s and %d other pages", m.From[0], more)
		}
		show.Items = append(show.Items, web.ListItem{Link: web.Link{URL: h.wantedURL(m.Name, m.From), Text: string(m.Name)}, Note: note})
	}
	return h.Layout.Respond(w, r, http.StatusOK, screens.List(show))
}

// wantedURL returns the address at which to create a missing page, given the pages that link to it, of which there must
// be at least one. Normally that is the address of name. But if a page there would have a wider audience than each of
// the linking pages, the address is beside the first of them instead. This keeps a link in a private folder from
// leading its author to write a public page.
func (h *Handler) wantedURL(name page.Name, from []page.Name) string {
	place := h.Wiki.Catalog.PlaceOf(from[0], name)
	if slices.ContainsFunc(from[1:], func(other page.Name) bool { return h.Wiki.Catalog.PlaceOf(other, name) == name }) {
		place = name
	}
	return server.PageURL(place)
}

// Backlinks serves GET /-/backlinks/{path}, the list of pages that link to a page or file, each with the words around
// its link.
func (h *Handler) Backlinks(w http.ResponseWriter, r *http.Request) error {
	name, notices := mux.Vars(r)["path"], h.awaitLists(w, r)
	if to := h.Wiki.Pages.RenamedTo(page.Name(name)); to != "" {
		server.RedirectOnward(w, r, "/-/backlinks"+server.PageURL(to), "")
		return nil
	}
	links, next, err := h.Wiki.Catalog.Backlinks(r.Context(), name, r.URL.Query().Get("cursor"), listLength)
	if err != nil {
		return err
	}
	show := &web.List{Chrome: h.Layout.Chrome(r, h.Lang.T("Pages that link to %s", h.Titles.Of(page.Name(name)))), Empty: h.Lang.T("No page links to it."), Items: h.Titles.LinkItems(links), Notices: notices}
	if next != "" {
		show.NextURL = r.URL.EscapedPath() + "?cursor=" + url.QueryEscape(next)
	}
	return h.Layout.Respond(w, r, http.StatusOK, screens.List(show))
}

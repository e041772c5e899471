package ui

import (
	"net/http"
	"slices"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/ui/screens"
)

// GetPage serves GET /{page} and what its query asks for.
func (h *Handler) GetPage(w http.ResponseWriter, r *http.Request) error {
	raw := mux.Vars(r)["page"]
	if raw == "" {
		raw = string(starter.Home)
	}
	if p := &h.Principal; p.Accounts && r.URL.Path == "/" && !p.CanRead(raw) {
		w.Header().Set("Cache-Control", "no-store")
		http.Redirect(w, r, h.startOfSharedPages(), http.StatusTemporaryRedirect)
		return nil
	}
	if r.URL.RawQuery == "" && h.NodeInfo.Copying() == nil {
		articles := h.articles()
		if articles.ServeCached(w, r, page.Name(raw)) { // only valid names are cached
			return nil
		}
	}
	if bare := strings.TrimRight(raw, "/"); bare != raw && bare != "" {
		if name, err := page.ParseName(bare); err == nil {
			return redirectTo(w, r, name)
		}
	}
	name, err := page.ParseName(raw)
	if err != nil {
		if bare, ok := strings.CutSuffix(raw, storage.PageSuffix); ok && bare != "" { // NAME.md may be too long although NAME is not
			if _, bareErr := page.ParseName(bare); bareErr == nil {
				return h.reading().RawText(w, r, bare)
			}
		}
		return err
	}
	if string(name) != raw {
		return redirectTo(w, r, name)
	}
	query := r.URL.Query()
	if query.Has("history") && !query.Has("name") || query.Has("blame") && !query.Has("rev") {
		if to := h.Pages.RenamedTo(name); to != "" {
			server.RedirectOnward(w, r, server.PageURL(to), r.URL.RawQuery)
			return nil
		}
	}
	if slices.ContainsFunc([]string{"print", "move", "rename", "duplicate", "review"}, query.Has) && h.RedirectSection(w, r, "", name) {
		return nil
	}
	switch {
	case query.Has("blame"):
		return h.History().Blame(w, r)
	case query.Has("edit"):
		return h.Editing().Edit(w, r, name)
	case query.Has("delete"):
		return h.organize().AskToDelete(w, r, name, http.StatusOK)
	case query.Has("readers") && (query.Has("duplicate") || query.Has("move")):
		return h.organize().SendReaders(w, query, name)
	case query.Has("duplicate"):
		return h.organize().AskToDuplicate(w, r, name)
	case query.Has("delete-folder"):
		return h.organize().AskToDeleteFolder(w, r, name, http.StatusOK)
	case query.Has("deleted-folder"):
		return h.organize().OfferRestore(w, r, name, query.Get("deleted-folder"))
	case query.Has("move"), query.Has("rename"):
		return h.organize().AskToMove(w, r, name)
	case query.Has("review"):
		return h.organize().AskToReview(w, r, name)
	case query.Has("history"):
		return h.History().Versions(w, r, name)
	case query.Has("diff"):
		return h.History().Diff(w, r, name)
	case query.Has("print"):
		return h.reading().Section(w, r, name)
	case query.Has("macros"):
		return h.reading().Macros(w, r, name)
	}
	return h.reading().Page(w, r, name, query.Get("rev"))
}

// NothingShared serves GET / for a user who may read nothing.
func (h *Handler) NothingShared(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout().Respond(w, r, http.StatusOK, screens.NothingShared(h.Layout().Chrome(r, h.Lang.T("Nothing is shared with you yet"))))
}

// startOfSharedPages returns the address of the page or folder that holds all that is shared with the reader.
func (h *Handler) startOfSharedPages() string {
	address, folder := "/-/pages", ""
	for {
		children, _ := h.Catalog.Children(folder, "", 2)
		if len(children) != 1 {
			return address
		}
		folder = children[0].Path
		address = server.PageURL(page.Name(folder))
		if children[0].Page {
			return address
		}
	}
}

// redirectTo sends the reader to a page's one address.
func redirectTo(w http.ResponseWriter, r *http.Request, name page.Name) error {
	target := server.PageURL(name)
	if r.URL.RawQuery != "" {
		target += "?" + r.URL.RawQuery
	}
	http.Redirect(w, r, target, http.StatusPermanentRedirect)
	return nil
}

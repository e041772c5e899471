package httpapi

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/search"
	"github.com/erwik/erwik/wiki/server"
)

// GetTree serves GET tree?path=, one level of a folder.
func (h *Handler) GetTree(w http.ResponseWriter, r *http.Request) error {
	if h.RedirectFilter(w, r, "path") {
		return nil
	}
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	remotepage.AwaitCatalog(h.View, w, r)
	children, next := h.Catalog.Children(r.URL.Query().Get("path"), r.URL.Query().Get("cursor"), limit)
	return answerList(w, r, children, next)
}

// GetBacklinks serves GET backlinks/{path}, the pages that link to a page or file.
func (h *Handler) GetBacklinks(w http.ResponseWriter, r *http.Request) error {
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	remotepage.AwaitCatalog(h.View, w, r)
	links, next, err := h.Catalog.Backlinks(r.Context(), mux.Vars(r)["path"], r.URL.Query().Get("cursor"), limit)
	if err != nil {
		return err
	}
	return answerList(w, r, links, next)
}

// GetSuggestions serves GET suggest?q=, page names for completion.
func (h *Handler) GetSuggestions(w http.ResponseWriter, r *http.Request) error {
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	if wantsArchivedLast(r) {
		return answerList(w, r, h.Catalog.SuggestCurrentFirst(r.URL.Query().Get("q"), limit), "")
	}
	return answerList(w, r, h.Catalog.Suggest(r.URL.Query().Get("q"), limit), "")
}

// ListTags serves GET tags.
func (h *Handler) ListTags(w http.ResponseWriter, r *http.Request) error {
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	remotepage.AwaitCatalog(h.View, w, r)
	tags, next := h.Catalog.Tags(r.URL.Query().Get("cursor"), limit)
	return answerList(w, r, tags, next)
}

// ListWanted serves GET wanted, the missing pages to which others link.
func (h *Handler) ListWanted(w http.ResponseWriter, r *http.Request) error {
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	skip, err := server.SkipOf(r)
	if err != nil {
		return err
	}
	remotepage.AwaitCatalog(h.View, w, r)
	wanted, more := h.Catalog.Wanted(skip, limit)
	next := ""
	if more {
		next = strconv.Itoa(skip + limit)
	}
	return answerList(w, r, wanted, next)
}

// ListOrphans serves GET orphans, the pages to which no other page links.
func (h *Handler) ListOrphans(w http.ResponseWriter, r *http.Request) error {
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	remotepage.AwaitCatalog(h.View, w, r)
	names, next := h.Catalog.Orphans(page.Name(r.URL.Query().Get("cursor")), limit)
	items := make([]api.Orphan, len(names))
	for i, name := range names {
		items[i].Path = string(name)
	}
	return answerList(w, r, items, string(next))
}

// answerList answers with a list, which is never null.
func answerList[T any](w http.ResponseWriter, r *http.Request, items []T, next string) error {
	return server.AnswerJSON(w, r, http.StatusOK, api.ListOf(items, next))
}

// tagged lists the pages with a tag, by name.
func (h *Handler) tagged(w http.ResponseWriter, r *http.Request, tag string, limit int) ([]page.Listed, string, error) {
	remotepage.AwaitCatalog(h.View, w, r)
	all := slices.DeleteFunc(h.Catalog.Tagged(tag), func(name page.Name) bool { return !strings.HasPrefix(string(name), r.URL.Query().Get("prefix")) })
	names, next := catalog.Cut(all, page.Name(r.URL.Query().Get("cursor")), limit)
	pages := make([]page.Listed, 0, len(names))
	for _, name := range names {
		heads, err := h.Store.Heads(name.Path())
		if err != nil {
			return nil, "", err
		}
		pages = append(pages, page.Listed{Name: name, Heads: heads})
	}
	return pages, string(next), nil
}

// Search serves GET search?q=&only=, pages and documents by their words.
func (h *Handler) Search(w http.ResponseWriter, r *http.Request) error {
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	skip, err := server.SkipOf(r)
	if err != nil {
		return err
	}
	lagged := h.SearchLags() // before the search, since the lag may end during it
	query := r.URL.Query()
	asked, only := filesearch.Query{Text: query.Get("q"), Skip: skip, Limit: limit}, query.Get("only")
	found := api.SearchResponse{List: api.ListOf([]api.SearchHit{}, "")}
	if only != api.OnlyFiles {
		if found, err = h.findPages(r.Context(), asked, wantsArchivedLast(r)); err != nil {
			return err
		}
	}
	if only != api.OnlyPages {
		if found.Files, err = server.FindInFiles(r.Context(), h.View, asked); err != nil {
			return err
		}
	}
	if lagged || found.Outdated {
		w.Header().Set(remotepage.OutdatedHeader, "1")
	}
	return server.AnswerJSON(w, r, http.StatusOK, found)
}

func wantsArchivedLast(r *http.Request) bool {
	return r.URL.Query().Get("archived") == api.ArchivedLast
}

func (h *Handler) findPages(ctx context.Context, q filesearch.Query, archivedLast bool) (api.SearchResponse, error) {
	query := search.Query{Text: q.Text, Skip: q.Skip, Limit: q.Limit}
	if archivedLast {
		query.Archived = h.Catalog.Archived()
	}
	found, err := h.Find(ctx, query)
	if q.Skip+q.Limit < min(found.Total, search.MaxFound) {
		found.List = api.ListOf(found.Items, strconv.Itoa(q.Skip+q.Limit))
	}
	return found, err
}

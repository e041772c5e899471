package httpapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
)

func (h *Handler) ListPages(w http.ResponseWriter, r *http.Request) error {
	if hasFilter(r.URL.Query()) {
		return h.listFiltered(w, r)
	}
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	pages, next, err := h.listPages(w, r, limit)
	if err != nil {
		return err
	}
	items := make([]api.PageItem, len(pages))
	for i, p := range pages {
		items[i] = api.PageItem{Path: string(p.Name), Title: p.Name.Title()}
		for _, head := range p.Heads {
			items[i].Heads = append(items[i].Heads, head.Hash)
		}
	}
	return server.AnswerJSON(w, r, http.StatusOK, api.ListOf(items, next))
}

// listPages lists pages as the query asks: the last changed first, or by name. A list
// by name stays complete while pages change.
func (h *Handler) listPages(w http.ResponseWriter, r *http.Request, limit int) (pages []page.Listed, next string, err error) {
	query := r.URL.Query()
	if tag := query.Get("tag"); tag != "" {
		return h.tagged(w, r, tag, limit)
	}
	switch order := query.Get("order"); order {
	case "name":
		return h.Pages.Pages(query.Get("prefix"), query.Get("cursor"), limit)
	case "", "newest":
		before, err := server.ArrivalOf(r)
		if err != nil {
			return nil, "", err
		}
		pages, before, err = h.Pages.NewestPages(query.Get("prefix"), before, limit)
		return pages, server.CursorOf(before), err
	default:
		return nil, "", api.BadRequest("order", "%.40q is none of newest, name", order)
	}
}

func (h *Handler) revisionEntries(revisions []storage.Revision) []api.Revision {
	items := make([]api.Revision, len(revisions))
	for i, c := range revisions {
		items[i] = api.Revision{
			Commit: c.Hash, Path: server.ShownPath(c.Path), Kind: c.Kind,
			Author: c.Author.Name, User: scoped.UserOf(c.Commit), Time: c.Author.When(), Node: c.Committer.Name,
			Summary: coedit.Summary(c.Commit), Parents: orEmpty(c.Parents), Generation: c.Generation,
			Log: c.Log, Sequence: c.Sequence, Source: c.Import,
			Erased: c.Erased, ErasedBy: h.Pages.Erasures().By(c.Hash), AutomaticMerge: api.IsAutomaticMerge(c.Commit),
		}
		for _, w := range coedit.MarkOf(c.Commit).CoAuthors {
			items[i].CoAuthors = append(items[i].CoAuthors, api.CoAuthor{Name: w.Name, User: w.User})
		}
		sender := scoped.SenderOf(c.Commit)
		items[i].Sender, items[i].SenderID = sender.Name, sender.User
		if c.From != nil && !c.Erased {
			items[i].From = &api.Origin{Path: server.ShownPath(c.From.Path), Commit: c.From.Commit}
		}
	}
	return items
}

func (h *Handler) GetHistory(w http.ResponseWriter, r *http.Request) error {
	if raw, isFile := strings.CutPrefix(mux.Vars(r)["path"], page.FilesFolder); isFile {
		return h.fileHistory(w, r, raw)
	}
	name, err := nameOf(r)
	if err != nil {
		return err
	}
	list := h.Pages.History
	if route.IsSet(r.URL.Query().Get("follow")) {
		list = h.Pages.Lineage
	}
	return h.revisionList(w, r, func(before uint64, limit int) ([]storage.Revision, error) {
		revisions, err := list(name, before, limit)
		if err == nil && len(revisions) == 0 && before == 0 {
			return nil, page.ErrNoPage
		}
		return revisions, err
	})
}

func (h *Handler) ListRecent(w http.ResponseWriter, r *http.Request) error {
	revisions, next, err := readRevisions(r, h.Pages.Recent)
	if err != nil {
		return err
	}
	revisions = slices.DeleteFunc(revisions, func(c storage.Revision) bool { return editkind.MovesDeleted(c.Commit) })
	return server.AnswerJSON(w, r, http.StatusOK, api.ListOf(h.revisionEntries(revisions), next))
}

func (h *Handler) revisionList(w http.ResponseWriter, r *http.Request, list func(uint64, int) ([]storage.Revision, error)) error {
	revisions, next, err := readRevisions(r, list)
	if err != nil {
		return err
	}
	return server.AnswerJSON(w, r, http.StatusOK, api.ListOf(h.revisionEntries(revisions), next))
}

// readRevisions returns the part of a list that the limit and cursor of r ask for.
func readRevisions(r *http.Request, list func(uint64, int) ([]storage.Revision, error)) (revisions []storage.Revision, next string, err error) {
	limit, err := server.LimitOf(r)
	if err != nil {
		return nil, "", err
	}
	before, err := server.ArrivalOf(r)
	if err != nil {
		return nil, "", err
	}
	if revisions, err = list(before, limit+1); err != nil {
		return nil, "", err
	}
	revisions, next = server.CutList(limit, revisions)
	return revisions, next, nil
}

func (h *Handler) GetDiff(w http.ResponseWriter, r *http.Request) error {
	name, err := nameOf(r)
	if err != nil {
		return err
	}
	from, err := server.RevisionOf("from", r.URL.Query().Get("from"))
	if err != nil {
		return err
	}
	to, err := server.RevisionOf("to", r.URL.Query().Get("to"))
	if err != nil {
		return err
	}
	d, err := h.Pages.Diff(r.Context(), name, from, to)
	if err != nil {
		return err
	}
	unified, err := d.Unified(r.Context())
	if err != nil {
		return err
	}
	answer := api.Diff{Path: string(name), Diff: unified}
	if d.To != nil {
		answer.To = &d.To.Hash
	}
	if d.From != nil {
		answer.From = &d.From.Hash
	}
	return server.AnswerJSON(w, r, http.StatusOK, answer)
}

func (h *Handler) ListConflicts(w http.ResponseWriter, r *http.Request) error {
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	before, err := server.ArrivalOf(r)
	if err != nil {
		return err
	}
	pages, next, err := h.Pages.NewestConflicts(r.Context(), before, limit)
	if err != nil {
		return err
	}
	items := make([]api.Conflict, len(pages))
	for i, p := range pages {
		newest := p.Newest()
		items[i] = api.Conflict{Path: string(p.Name), Heads: p.Heads, Versions: p.Distinct, Author: newest.Author.Name, Time: newest.Author.When()}
		if p.Conflict {
			continue
		}
		split, err := h.Pages.SplitOf(p.Name)
		if err != nil {
			return err
		}
		items[i].Names = api.Map(split.Names, func(name page.Name) string { return string(name) })
		items[i].Versions = len(split.Names)
	}
	return server.AnswerJSON(w, r, http.StatusOK, api.ListOf(items, server.CursorOf(next)))
}

// ListMerges serves GET merges.
func (h *Handler) ListMerges(w http.ResponseWriter, r *http.Request) error {
	limit, err := server.LimitOf(r)
	if err != nil {
		return err
	}
	pages, next, err := h.Pages.WithWarnings(r.Context(), r.URL.Query().Get("cursor"), limit)
	if err != nil {
		return err
	}
	items := make([]api.MergeToCheck, len(pages))
	for i, p := range pages {
		items[i] = api.MergeToCheck{Path: string(p.Name), Heads: p.Heads, Warnings: p.Warnings}
	}
	return answerList(w, r, items, next)
}

func (h *Handler) GetCommit(w http.ResponseWriter, r *http.Request) error {
	hash, err := storage.ParseHash(mux.Vars(r)["hash"])
	if err != nil {
		return api.BadRequest("hash", "%v", err)
	}
	c, err := h.Store.Commit(hash)
	if err != nil && h.Principal.Accounts { // hidden, or only announced
		return server.ErrNoCommit
	}
	if r.URL.Query().Get("nodes") == "all" {
		if _, ok := h.Mesh.Story(hash); ok {
			return server.AnswerJSON(w, r, http.StatusOK, h.Mesh.Stories(r.Context(), []storage.Hash{hash})[0])
		}
	}
	if story, ok := h.Mesh.Story(hash); ok {
		return server.AnswerJSON(w, r, http.StatusOK, story)
	}
	if err != nil {
		return server.ErrNoCommit
	}
	name := server.ShownPath(c.Path)
	return server.AnswerJSON(w, r, http.StatusOK, api.Story{
		Commit: c.Hash, Path: name, Page: name, Log: c.Log, Sequence: c.Sequence, Hops: []api.Hop{}, Discarded: map[string]int{},
	})
}

package history

import (
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/web"
)

// Diff serves GET /{page}?diff=A..B, the difference between the commits A and B of the named page. Without A it
// compares with the first parent of B, and without B with the current text. The history's form sends ?diff&from=A&to=B
// instead, and notifications send ?diff=..B&since=C for all changes from C on. The screen offers to restore an old
// version, and to undo the change if it is a single edit.
func (h *Handler) Diff(w http.ResponseWriter, r *http.Request, name page.Name) error {
	d, err := h.difference(r, name)
	if err != nil {
		return err
	}
	p, err := h.Wiki.Pages.Page(r.Context(), name)
	if err != nil {
		return err
	}
	show := &web.Diff{Chrome: h.Layout.PageChrome(r, name, "history"), Base: layout.JoinBase(p.Heads)}
	hunks, left, err := d.Hunks(r.Context(), web.MaxDiffLines)
	if err != nil {
		return err
	}
	show.Hunks, show.Left = web.DiffHunks(hunks), left
	show.Chrome.Title, show.Chrome.Missing = h.Titles.Of(name), !p.Live
	if d.To != nil {
		show.To = new(h.Words.Revision(d.To))
	}
	edits, err := h.Wiki.Pages.Between(d)
	if err != nil {
		return err
	}
	edits = slices.DeleteFunc(edits, api.IsAutomaticMerge)
	show.Edits, show.Authors = len(edits), h.Words.People(h.Words.AuthorsOf(edits))
	old := []*storage.Commit{d.From, d.To}
	if len(edits) == 1 {
		show.Undo, old = edits[0].Hash.String(), old[1:]
	}
	for _, c := range old {
		if c != nil && !c.Erased && c.Kind == storage.KindPage && !(len(p.Heads) == 1 && p.Heads[0] == c.Hash) {
			show.Revert = append(show.Revert, h.Words.Revision(c))
		}
	}
	if d.From != nil {
		show.From = new(h.Words.Revision(d.From))
	}
	show.Conflict = p.Conflict
	screen, err := h.renderer.Diff(r.Context(), d, show)
	if err != nil {
		return err
	}
	return h.Layout.Respond(w, r, http.StatusOK, screen)
}

// difference returns the two versions of the named page that the query of r asks for.
func (h *Handler) difference(r *http.Request, name page.Name) (*page.Difference, error) {
	query := r.URL.Query()
	first, second, _ := strings.Cut(query.Get("diff"), "..")
	if query.Has("from") || query.Has("to") {
		first, second = query.Get("from"), query.Get("to")
	}
	from, err := server.RevisionOf("diff", first)
	if err != nil {
		return nil, err
	}
	to, err := server.RevisionOf("diff", second)
	if err != nil {
		return nil, err
	}
	since, err := server.RevisionOf("since", query.Get("since"))
	if err != nil {
		return nil, err
	}
	if from.IsZero() && !since.IsZero() {
		return h.Wiki.Pages.DiffSince(r.Context(), name, since, to)
	}
	return h.Wiki.Pages.Diff(r.Context(), name, from, to)
}

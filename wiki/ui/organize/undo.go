package organize

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/editing"
)

// TakeBack handles the buttons in a page's history that restore or undo the commit in the field "rev" of the form f; e
// names the page, the author and the version that the author saw. The action "revert" restores the whole text of that
// commit. The action "undo" takes back only that commit's change, and keeps later edits. If the commit was a rename,
// undoing it moves the page back, and sets f.Name to the name that the page has before this move.
func (h *Handler) TakeBack(w http.ResponseWriter, r *http.Request, e page.Edit, f *editing.Form) error {
	rev, err := storage.ParseHash(f.Values.Get("rev"))
	if err != nil {
		return api.BadRequest("rev", "%v", err)
	}
	if f.Values.Get("action") == "revert" {
		return h.saver.SaveAndRedirect(w, r, e, at(rev, h.Wiki.Pages.Revert))
	}
	present, back, err := h.renamedBy(f.Name, rev)
	if err != nil {
		return err
	}
	if back != "" {
		f.Name = present
		return h.undoMove(w, r, f, rename.Request{To: back, Title: h.titleBefore(r.Context(), present, rev), Author: e.Author, Summary: e.Summary})
	}
	e.Ask = true
	return h.saver.SaveAndRedirect(w, r, e, at(rev, h.Wiki.Pages.Undo))
}

// at binds an operation that takes a commit, such as [page.Service.Undo], to the commit rev, and returns it as an
// [editing.SaveFunc].
func at(rev storage.Hash, change func(context.Context, page.Edit, storage.Hash) (page.Saved, error)) editing.SaveFunc {
	return func(ctx context.Context, e page.Edit) (page.Saved, error) { return change(ctx, e, rev) }
}

// renamedBy finds out whether the commit rev, in the history of the named page, is part of a rename. If so, it returns
// the page's present name, which later renames may have changed again, and the name before rev. For any other commit
// both are empty. If the page has been deleted since, the error wraps [page.ErrNoPage].
func (h *Handler) renamedBy(name page.Name, rev storage.Hash) (present page.Name, before string, err error) {
	c, _, err := h.Wiki.Pages.Revision(name, rev)
	if err != nil {
		return "", "", err
	}
	to, err := h.Wiki.Pages.MovedBy(rev)
	switch {
	case err != nil:
		return "", "", err
	case to != "":
		before = server.ShownPath(c.Path)
	case c.From != nil && c.From.Path != c.Path:
		before = server.ShownPath(c.From.Path)
	default:
		return "", "", nil
	}
	place, err := h.Wiki.Pages.Resolve(rev)
	switch {
	case err != nil:
		return "", "", err
	case len(place.Names) == 0:
		return "", "", fmt.Errorf("rename %q back: %w", name, page.ErrNoPage)
	case slices.Contains(place.Names, name):
		return name, before, nil
	}
	return place.Names[0], before, nil
}

// undoMove moves the page of the form f back to its earlier name, back.To, and updates the links to it. If that would
// change who can read the page, undoMove shows the form for moving instead, which asks for a confirmation.
func (h *Handler) undoMove(w http.ResponseWriter, r *http.Request, f *editing.Form, back rename.Request) error {
	back.From, back.UpdateLinks, back.Retitle = f.MoveSource(), true, true
	err := h.rename(w, r, back)
	if errors.Is(err, scoped.ErrChange) {
		return h.movePage(w, r, destination{from: f.Name, to: back.To, isTyped: true}, refusedMove{err, f.Values})
	}
	return err
}

// titleBefore returns the title that a page had before the rename in the commit rev, so that undoing the rename can
// restore the title too. present is the page's name now. The result is "", which leaves the title alone, if the rename
// kept the title, if somebody has changed the title since, or if a version cannot be read.
func (h *Handler) titleBefore(ctx context.Context, present page.Name, rev storage.Hash) string {
	titleAt := func(rev storage.Hash) (*storage.Commit, string) {
		c, text, err := h.Wiki.Pages.Revision(present, rev)
		if err != nil {
			return nil, ""
		}
		outline, err := h.Wiki.Markdown.Outline(ctx, text)
		if err != nil {
			return nil, ""
		}
		return c, cmp.Or(outline.Title, page.Name(server.ShownPath(c.Path)).Title())
	}
	c, after := titleAt(rev)
	if c == nil || c.From == nil || after != h.Titles.Of(present) {
		return ""
	}
	if _, before := titleAt(c.From.Commit); before != after {
		return before
	}
	return ""
}

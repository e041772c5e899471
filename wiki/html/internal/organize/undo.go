package organize

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/html/internal/editing"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

func (h *Handler) TakeBack(w http.ResponseWriter, r *http.Request, e page.Edit, f *editing.Form) error {
	rev, err := storage.ParseHash(f.Values.Get("rev"))
	if err != nil {
		return server.BadRequest("rev", "%v", err)
	}
	if f.Values.Get("action") == "revert" {
		return h.saver.SaveAndRedirect(w, r, e, at(rev, h.wiki.Pages.Revert))
	}
	present, back, err := h.renamedBy(f.Name, rev)
	if err != nil {
		return err
	}
	if back != "" {
		f.Name = present
		return h.undoMove(w, r, f, catalog.Move{To: back, Title: h.titleBefore(r.Context(), present, rev), Author: e.Author, Summary: e.Summary})
	}
	e.Ask = true
	return h.saver.SaveAndRedirect(w, r, e, at(rev, h.wiki.Pages.Undo))
}

// at returns a change of a page that names one of its revisions.
func at(rev storage.Hash, change func(context.Context, page.Edit, storage.Hash) (page.Saved, error)) editing.SaveFunc {
	return func(ctx context.Context, e page.Edit) (page.Saved, error) { return change(ctx, e, rev) }
}

// renamedBy returns the present name of the page that a revision has renamed, and its name before. Both are empty
// for other revisions.
func (h *Handler) renamedBy(name page.Name, rev storage.Hash) (present page.Name, before string, err error) {
	c, _, err := h.wiki.Pages.Revision(name, rev)
	if err != nil {
		return "", "", err
	}
	to, err := h.wiki.Pages.MovedBy(rev)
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
	place, err := h.wiki.Pages.Resolve(rev)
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

// undoMove gives the page of a form its earlier name. If its readers would change, it asks first.
func (h *Handler) undoMove(w http.ResponseWriter, r *http.Request, f *editing.Form, back catalog.Move) error {
	back.From, back.UpdateLinks, back.Retitle = f.MoveSource(), true, true
	err := h.rename(w, r, back)
	if errors.Is(err, server.ErrReadersChange) {
		return h.movePage(w, r, newName{from: f.Name, to: back.To, isTyped: true}, refusedMove{err, f.Values})
	}
	return err
}

// titleBefore returns the title that the commit of a rename has replaced. It returns "" if that commit has kept the
// title, or if somebody has changed it since.
func (h *Handler) titleBefore(ctx context.Context, present page.Name, rev storage.Hash) string {
	titleAt := func(rev storage.Hash) (*storage.Commit, string) {
		c, text, err := h.wiki.Pages.Revision(present, rev)
		if err != nil {
			return nil, ""
		}
		outline, err := h.wiki.Markdown.Outline(ctx, text)
		if err != nil {
			return nil, ""
		}
		return c, cmp.Or(outline.Title, page.Name(server.ShownPath(c.Path)).Title())
	}
	c, after := titleAt(rev)
	if c == nil || c.From == nil || after != h.titles.Of(present) {
		return ""
	}
	if _, before := titleAt(c.From.Commit); before != after {
		return before
	}
	return ""
}

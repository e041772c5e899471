package html

import (
	"context"
	"fmt"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

const stillCopying = "This node is still copying the wiki."

// copyState describes a copy for the header of every page.
func copyState(c *api.Copy) web.State {
	if c.Missing == 0 {
		return web.State{Class: "warn", Text: "Waiting for the wiki"}
	}
	return web.State{Class: "warn", Text: fmt.Sprintf("Copying the wiki: %d %%", c.Percent())}
}

// copyNotices says where a page comes from, if not from a node that has everything.
func copyNotices(p through.Reading) []web.Notice {
	switch {
	case p.From != "":
		return []web.Notice{{Class: "warn", Text: stillCopying + " The page was read through " + p.From + "; its history follows."}}
	case p.Outdated && len(p.Heads) == 0:
		return []web.Notice{{Class: "warn", Text: stillCopying + " If this page was written elsewhere, it is not here yet."}}
	case p.Outdated:
		return []web.Notice{{Class: "warn", Text: stillCopying + " This page may be outdated."}}
	}
	return nil
}

// copiedPage shows a page that a neighbor has sent, or that may be outdated. No cache keeps the result.
func (h *Handler) copiedPage(w http.ResponseWriter, r *http.Request, p through.Reading) error {
	switch {
	case !p.Live:
		return h.absentPage(w, r, p)
	case p.Conflict:
		return h.conflictPage(w, r, p.Page)
	}
	text, err := h.document(r.Context(), p.Page)
	if err != nil {
		return err
	}
	show, err := h.article(r, p.Page, text.doc)
	if err != nil {
		return err
	}
	show.Notices, show.Saved = copyNotices(p), h.savedNotice(r, p.Page)
	if p.From != "" {
		show.Spread = nil
		if show.Saved != nil {
			show.Saved = &web.Saved{Text: show.Saved.Text} // its links need the history
		}
	}
	return h.answerArticle(w, r, show)
}

// absentPage answers for a page that is gone at the neighbor, or may not have arrived yet.
func (h *Handler) absentPage(w http.ResponseWriter, r *http.Request, p through.Reading) error {
	w.Header().Set("Cache-Control", "no-store")
	if p.MovedTo != "" && !r.URL.Query().Has("from") { // one step only: moves can form a circle
		http.Redirect(w, r, withQuery(p.MovedTo, "from", string(p.Name)), http.StatusTemporaryRedirect)
		return nil
	}
	if p.From == "" && h.Catalog.Count(string(p.Name)) > 0 {
		return h.missingPage(w, r, p.Page) // a folder
	}
	chrome := h.pageChrome(r, p.Name, "missing")
	chrome.Missing = true
	show := &web.Error{Chrome: chrome, Heading: "This page is not here yet"}
	show.Detail = stillCopying + " If the page exists, it appears when it has arrived."
	if p.From != "" {
		show.Heading, show.Detail = "This page was deleted or renamed", stillCopying+" The history of the page follows."
	}
	return server.AnswerPage(w, r, http.StatusNotFound, h.Web, "absent", show)
}

// saveEdit is the [saveFunc] of edits and deletions.
func (h *Handler) saveEdit(ctx context.Context, e page.Edit) (page.Saved, error) {
	return through.Save(ctx, h.Server, e)
}

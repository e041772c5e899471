package html

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

// stillCopying begins a notice about a page during a copy.
func (n sharedNotices) stillCopying(consequence string) string {
	if n.awaitsWiki() {
		return n.whyWaiting() + " " + consequence
	}
	return n.lang.T("This node is still copying the wiki.") + " " + consequence
}

// awaitsWiki reports whether a copy has yet to begin. After a refused join, it never will.
func (n sharedNotices) awaitsWiki() bool {
	c := n.nodeInfo.Copying()
	return c != nil && c.Missing == 0
}

// whyWaiting gives the reason that /-/readyz tells everybody, too.
func (n sharedNotices) whyWaiting() string {
	ready, reason := n.nodeInfo.Ready()
	if ready {
		return n.lang.T("This node is waiting for the wiki. If that lasts, the command erwik doctor tells why.")
	}
	return n.lang.T("This node is waiting for the wiki (%s). If that lasts, the command erwik doctor tells what to do.", n.lang.Explain(reason))
}

// copyNotices says where a page comes from, if not from a node that has everything.
func (n sharedNotices) copyNotices(p through.Reading) []web.Notice {
	switch {
	case p.From != "":
		return []web.Notice{{Class: "warn", Text: n.stillCopying(n.lang.T("The page was read through %s; its history follows.", p.From))}}
	case p.Outdated && len(p.Heads) == 0:
		return []web.Notice{{Class: "warn", Text: n.stillCopying(n.lang.T("If this page was written elsewhere, it is not here yet."))}}
	case p.Outdated:
		return []web.Notice{{Class: "warn", Text: n.stillCopying(n.lang.T("This page may be outdated."))}}
	}
	return nil
}

// copiedPage shows a page that a neighbor has sent, or that may be outdated. No cache keeps the result.
func (h *readingHandler) copiedPage(w http.ResponseWriter, r *http.Request, p through.Reading, erasures uint64) error {
	switch {
	case !p.Live:
		return h.absentPage(w, r, p)
	case p.Conflict:
		return h.conflicts.conflictPage(w, r, p.Page)
	}
	text, err := h.renderer.document(r.Context(), p.Page, erasures)
	if err != nil {
		return err
	}
	show, err := h.article(r, p.Page, text.doc)
	if err != nil {
		return err
	}
	show.Notices, show.Saved = h.notices.copyNotices(p), h.savedNotice(r, p.Page)
	if p.From != "" {
		show.Spread = nil
		if show.Saved != nil {
			show.Saved = &web.Saved{Text: show.Saved.Text} // its links need the history
		}
	}
	return h.articles.answerArticle(w, r, show)
}

// absentPage answers for a page that is gone at the neighbor, or may not have arrived yet.
func (h *readingHandler) absentPage(w http.ResponseWriter, r *http.Request, p through.Reading) error {
	w.Header().Set("Cache-Control", "no-store")
	if p.MovedTo != "" && !r.URL.Query().Has("from") { // one step only: moves can form a circle
		http.Redirect(w, r, withQuery(p.MovedTo, "from", string(p.Name)), http.StatusTemporaryRedirect)
		return nil
	}
	if p.From == "" && h.wiki.Catalog.Count(string(p.Name)) > 0 {
		return h.missingPage(w, r, p.Page) // a folder
	}
	chrome := h.layout.pageChrome(r, p.Name, "missing")
	chrome.Missing = true
	show := &web.Error{Chrome: chrome, Heading: h.lang.T("This page is not here yet")}
	show.Detail = h.notices.stillCopying(h.lang.T("If the page exists, it appears when it has arrived."))
	if p.From != "" {
		show.Heading, show.Detail = h.lang.T("This page was deleted or renamed"), h.notices.stillCopying(h.lang.T("The history of the page follows."))
	}
	return h.layout.Respond(w, r, http.StatusNotFound, screens.Absent(show))
}

// saveEdit is the [saveFunc] of edits and deletions.
func (s pageSaver) saveEdit(ctx context.Context, e page.Edit) (page.Saved, error) {
	saved, err := through.Save(ctx, s.wiki, e)
	if err == nil {
		s.noteCreation(ctx, saved)
	}
	return saved, err
}

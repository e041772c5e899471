package reading

import (
	"net/http"

	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// copiedPage shows the page p while this node is still copying the wiki from its peers. The page was either fetched
// from a peer or may be outdated; a notice says which, and the response is not cached. A fetched page has no local
// history yet, so its "Saved" message has no diff link or Undo button.
//
// erasures is a counter that changes when an admin erases content. The caller must read it before p, so that erased
// text is not served from the rendering cache.
func (h *Handler) copiedPage(w http.ResponseWriter, r *http.Request, p remotepage.Reading, erasures uint64) error {
	switch {
	case !p.Live:
		return h.absentPage(w, r, p)
	case p.Conflict:
		return h.conflicts.conflictPage(w, r, p.Page)
	}
	text, err := h.renderer.Page(r.Context(), p.Page, erasures)
	if err != nil {
		return err
	}
	show, err := h.article(r, p.Page, text.Doc)
	if err != nil {
		return err
	}
	show.Notices, show.Saved = h.Notices.AboutCopy(p), h.savedNotice(r, p.Page)
	if p.From != "" {
		show.Spread = nil
		if show.Saved != nil {
			show.Saved = &web.Saved{Text: show.Saved.Text} // its links need the history
		}
	}
	return h.articles.answerArticle(w, r, show)
}

// absentPage answers for the page p, which was not found while the node lacks part of the wiki. It follows a rename
// that a neighbor reports, and shows a local folder of the name. Otherwise it answers 404, and says either that the
// neighbor knows the page as deleted or renamed, or that the page may still arrive.
func (h *Handler) absentPage(w http.ResponseWriter, r *http.Request, p remotepage.Reading) error {
	w.Header().Set("Cache-Control", "no-store")
	if p.MovedTo != "" && !r.URL.Query().Has("from") { // one step only: moves can form a circle
		http.Redirect(w, r, layout.WithQuery(p.MovedTo, "from", string(p.Name)), http.StatusTemporaryRedirect)
		return nil
	}
	if p.From == "" && h.Wiki.Catalog.Count(string(p.Name)) > 0 {
		return h.missingPage(w, r, p.Page) // a folder
	}
	chrome := h.Layout.PageChrome(r, p.Name, "missing")
	chrome.Missing = true
	show := &web.Error{Chrome: chrome, Heading: h.Lang.T("This page is not here yet")}
	show.Detail = h.Notices.StillCopying(h.Lang.T("If the page exists, it appears when it has arrived."))
	if p.From != "" {
		show.Heading, show.Detail = h.Lang.T("This page was deleted or renamed"), h.Notices.StillCopying(h.Lang.T("The history of the page follows."))
	}
	return h.Layout.Respond(w, r, http.StatusNotFound, screens.Absent(show))
}

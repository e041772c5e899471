package reading

import (
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/organize"
	"github.com/erwik/erwik/wiki/web"
)

// savedNotice returns the message that confirms a save on the page p, or nil if r does not follow a save. The redirect
// after a save puts the outcome into the query of r. A merged save gets a link to the changes, and a plain save an Undo
// button as long as it is the page's newest commit. In a mesh, the message also says if some nodes still lack the
// commit.
func (h *Handler) savedNotice(r *http.Request, p *page.Page) *web.Saved {
	query := r.URL.Query()
	unchanged := h.Lang.T("Saved. The page already read like this.")
	if p.Starter && query.Has("unchanged") {
		return &web.Saved{Text: unchanged}
	}
	if !query.Has("saved") || p.Latest == nil {
		return nil
	}
	n := &web.Saved{Text: h.Lang.T("Saved.")}
	switch {
	case query.Has("merged"):
		n.Text = h.savedAndMerged(p)
		link, diff := h.Lang.T("See what changed"), ".."+p.Latest.Hash.String()
		if query.Has("sameline") {
			n.Text += " " + h.Lang.T("You both changed the same line.")
			link = h.Lang.T("Check it")
		} else if _, err := storage.ParseHash(query.Get("merged")); err == nil && len(p.Latest.Parents) == 1 {
			diff = query.Get("merged") + ".." + p.Latest.Parents[0].String() // what the others changed
		}
		n.Links = []web.Link{{URL: server.PageURL(p.Name) + "?diff=" + diff, Text: link}}
	case query.Has("unchanged"):
		n.Text = unchanged
	case p.Latest.Hash.String() == query.Get("saved"):
		n.Undo, n.Below = query.Get("saved"), query.Has("below")
	}
	if s := h.Wiki.Spread(p.Latest.Hash); s.Of > 1 {
		n.Spread = h.spreadWords(s)
	}
	return n
}

// savedAndMerged returns the sentence "Saved and merged with Ann's edit" for the page p. The name comes from the first
// parent of the page's newest commit that has a named author. If no parent has one, the sentence says "another edit".
func (h *Handler) savedAndMerged(p *page.Page) string {
	for _, parent := range p.Latest.Parents {
		if c, _, err := h.Wiki.Pages.Revision(p.Name, parent); err == nil && c.Author.Name != layout.Anonymous {
			return h.Lang.T("Saved and merged with %s's edit.", h.Words.Author(c))
		}
	}
	return h.Lang.T("Saved and merged with another edit.")
}

// spreadWords returns a sentence about how far a saved commit has been replicated, given the counts of nodes in s, or
// "" unless a node is known to lack it. If only this node has it, and no node gets its edits by USB stick, the sentence says that
// the others get it when they are back.
func (h *Handler) spreadWords(s api.Spread) string {
	switch others := s.Of - s.Have; {
	case others <= s.Unknown:
		return ""
	case s.Unknown > 0:
		return h.Lang.T("It is on at least %d of %d nodes so far.", s.Have, s.Of)
	case s.Have <= 1 && h.Mesh.CachedState().Carried == 0:
		return h.Lang.T("The other %d nodes get it when they are back.", others)
	default:
		return h.Lang.T("It is on %d of %d nodes so far.", s.Have, s.Of)
	}
}

// showAcceptedByMove adds a notice to a page view that asks the reader to check the pages in ?accepted= of r. Those
// pages had automatic merges with warnings, and the move that led here has saved them, which removed the warnings
// although nobody had checked the text. Names of missing pages are ignored.
func (h *Handler) showAcceptedByMove(r *http.Request, show *web.Page) {
	notice := web.Notice{Class: "warn", Text: h.Lang.T("The move has accepted merges that nobody had checked. Please check:")}
	names := r.URL.Query()["accepted"]
	for _, raw := range names[:min(len(names), organize.MaxAcceptedShown)] {
		name, err := page.ParseName(raw)
		if err == nil && h.Wiki.Pages.IsLive(name) {
			notice.Links = append(notice.Links, web.Link{URL: server.PageURL(name), Text: string(name)})
		}
	}
	if len(notice.Links) > 0 {
		show.Notices = append(show.Notices, notice)
	}
}

// Package remotepage reads and saves pages through a neighbor while the node copies the wiki. On a node that
// lacks nothing, it only passes calls on to the pages of the server.
package remotepage

import (
	"context"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/server"
)

// OutdatedHeader marks every response of a copying node, except for pages that a neighbor has confirmed.
const OutdatedHeader = api.OutdatedHeader

// Reading is a page, and how far it can be trusted.
type Reading struct {
	*page.Page
	// From names the neighbor that has sent the page. This node does not hold its heads.
	From string
	// Outdated means that the node is copying, and no neighbor has told how the page reads now.
	Outdated bool
	// MovedTo is the new name of a page that the neighbor knows as renamed.
	MovedTo page.Name
}

// NoPage returns the error for a page that is not live.
func (p Reading) NoPage(ctx context.Context, s *server.View) error {
	if p.From != "" {
		return page.ErrNoPage
	}
	return s.NoPage(ctx, p.Page)
}

// Read returns the current page if it can. It corrects [OutdatedHeader] in w, which may be nil.
func Read(s *server.View, w http.ResponseWriter, r *http.Request, name page.Name) (Reading, error) {
	copying := s.NodeInfo.Copying() != nil
	local, err := s.Pages.Page(r.Context(), name)
	if err != nil {
		return Reading{}, err
	}
	reading := Reading{Page: local, Outdated: copying}
	if copying || len(local.Heads) == 0 {
		reading = ask(s, r, reading)
	}
	if reading.Outdated && s.NodeInfo.Copying() == nil { // the copy has ended meanwhile
		if local, err = s.Pages.Page(r.Context(), name); err != nil {
			return Reading{}, err
		}
		reading = Reading{Page: local}
	}
	switch {
	case w == nil:
	case reading.Outdated:
		w.Header().Set(OutdatedHeader, "1")
	default:
		w.Header().Del(OutdatedHeader)
	}
	return reading, nil
}

// ask improves a local reading with the answer of a neighbor.
func ask(s *server.View, r *http.Request, local Reading) Reading {
	if s.ReadRemote == nil {
		return local
	}
	heads, records, from, err := s.ReadRemote(r.Context(), local.Name.Path())
	if err != nil {
		return local
	}
	// A rule may have arrived since the request began. A hidden page must look like a missing one.
	if now := s.Guard.Identify(r); now.Accounts && !now.CanRead(string(local.Name)) {
		heads = 0
	}
	if heads == 0 {
		local.Outdated = local.Outdated && len(local.Heads) > 0
		return local
	}
	lent, err := page.Through(r.Context(), local.Name, heads, records)
	if err != nil {
		s.Log.Debug("read a page through a neighbor", "page", local.Name, "node", from, "err", err)
		return local
	}
	switch {
	case slices.Equal(lent.Heads, local.Heads):
		return Reading{Page: local.Page}
	case lent.Conflict, hasNews(s, local.Page, lent): // merging either needs the history
		return local
	case !lent.Live:
		gone := &page.Page{Name: local.Name, View: &page.View{Heads: lent.Heads}}
		return Reading{Page: gone, From: from, MovedTo: movedTo(s, r, lent)}
	}
	return Reading{Page: lent, From: from}
}

// hasNews reports whether this node has a head that the neighbor's page cannot include.
func hasNews(s *server.View, local, lent *page.Page) bool {
	return slices.ContainsFunc(local.Heads, func(head storage.Hash) bool {
		if slices.Contains(lent.Heads, head) {
			return false
		}
		c, err := s.Store.Commit(head)
		if err != nil || lent.Latest == nil || c.Generation >= lent.Latest.Generation {
			return true
		}
		return c.Log.Node == s.Node && s.Spread(head).Have <= 1
	})
}

// movedTo returns the new name that the deletion of a move gives in its summary, if the reader may know it.
func movedTo(s *server.View, r *http.Request, gone *page.Page) page.Name {
	if gone.Latest == nil {
		return ""
	}
	to, moved := editkind.MovedTo(gone.Latest, string(gone.Name))
	name, err := page.ParseName(to)
	if !moved || err != nil || name == gone.Name {
		return ""
	}
	if now := s.Guard.Identify(r); now.Accounts && !now.CanRead(string(name)) {
		return ""
	}
	return name
}

// Save saves an edit. If its base has not been copied yet, a neighbor merges and saves it. If none does,
// the error is [page.ErrUnknownBase], as for any base that is out of reach.
func Save(ctx context.Context, s *server.View, e page.Edit) (page.Saved, error) {
	if s.SaveRemote == nil || s.NodeInfo.Copying() == nil || e.Mode == page.OnTop || e.Allow != nil || holdsAll(s, e.Base) {
		return s.Pages.Save(ctx, e)
	}
	if s.Principal.Accounts {
		if err := s.Principal.CheckWrite(string(e.Name)); err != nil {
			return page.Saved{}, err
		}
	}
	saved, err := s.SaveRemote(ctx, s.Principal.Identity, e)
	if err == nil {
		return saved, nil
	}
	s.Log.Debug("save a page through a neighbor", "page", e.Name, "err", err)
	if !holdsAll(s, e.Base) {
		// Save would call an edit "unchanged" that returns to the old text which this node has.
		if local, err := s.Pages.Page(ctx, e.Name); err == nil && isUnchanged(local, e) {
			return page.Saved{}, page.ErrUnknownBase
		}
	}
	return s.Pages.Save(ctx, e)
}

func isUnchanged(p *page.Page, e page.Edit) bool {
	return !e.Delete && p.Live && slices.Equal(p.Text, e.Text)
}

func holdsAll(s *server.View, commits []storage.Hash) bool {
	return !slices.ContainsFunc(commits, func(h storage.Hash) bool {
		_, err := s.Store.Commit(h)
		return err != nil
	})
}

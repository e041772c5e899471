package server

import (
	"context"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/fedwiki"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/search"
)

// View is the wiki as one principal may use it: what it may not read is missing, and what it may not write is refused.
// Handlers get nothing else.
type View struct {
	*Shared
	// Principal is the caller. It is zero in a wiki without accounts.
	Principal authz.Principal
	// Store goes by the name under which a commit was saved. Pages also checks the present name of its page, so old
	// revisions that a handler shows must come from there.
	Store     ViewStore
	Pages     *page.Service
	Catalog   *catalog.Catalog
	Federated *fedwiki.Index
	Readers   *scoped.Readers // who would gain or lose the right to read; nil without an authority
	Services  Services        // nil without services, or if the principal may not see them

	whole *Server // for the methods that filter its results themselves
}

// ViewStore is the part of [Store] that can be filtered for a principal.
type ViewStore interface {
	page.Store
	unnamed
}

// For returns the view of a principal.
func (s *Server) For(p authz.Principal) *View {
	if !p.Accounts {
		return s.View
	}
	v := &View{
		Shared:    s.Shared,
		Principal: p,
		Store:     scopedStore{scoped.New(s.Store, p), s.Store},
		Federated: s.Federated.Within(p.Reads),
		Readers:   s.Readers.For(p),
		whole:     s,
	}
	v.Pages = s.Pages.Through(v.Store, v.visible(), p.CheckWrite)
	v.Pages.CheckNamesWith(v.Readers.CheckCapitals)
	v.Catalog = s.Catalog.Within(v.Pages, p.Reads, p.Writes)
	v.Catalog.Readers = v.Readers
	if p.Can(authz.Read) {
		v.Services = s.Services
	}
	return v
}

// Owner returns a test of whether the person or group with a name is among the owners that a page names, as far as the
// principal may know.
func (v *View) Owner(name string) (isAmong func(owners []string) bool, err error) {
	if v.owner == nil {
		return func([]string) bool { return false }, nil
	}
	return v.owner(v.Principal, name)
}

// visible returns the filter of names that the principal may read, or nil if it may read all.
func (v *View) visible() func(name string) bool {
	if v.Principal.Reads == nil {
		return nil
	}
	return v.Principal.Reads.Has
}

// Conflicts returns the number of pages and files in conflict, and of pages with several names.
func (v *View) Conflicts() int {
	return v.whole.conflicts.within(v.Principal.Reads) + v.whole.splits.within(v.Principal.Reads)
}

type scopedStore struct {
	page.Store
	unnamed
}

// Find searches the pages that the principal may read, whatever query.Visible says.
func (v *View) Find(ctx context.Context, query search.Query) (api.SearchResponse, error) {
	query.Visible, query.Text = v.visible(), search.WithFolders(query.Text, v.movedSection)
	return v.whole.Search.Search(ctx, query)
}

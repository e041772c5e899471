package server

import (
	"context"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// ReadRemote asks other nodes for the heads of a path while this node still copies their
// pages. The first so many records are the heads, the rest their ancestors. from names
// the node that answered. Without heads, no reachable node has the page. It must fail while that node has
// access rules that are missing here.
type ReadRemote func(ctx context.Context, path string) (heads int, records []storage.Record, from string, err error)

// Lookup reads a page. If this node has not copied it yet, another node answers, and
// from is its name.
func (s *Server) Lookup(ctx context.Context, name page.Name) (p *page.Page, from string, err error) {
	p, err = s.Pages.Page(ctx, name)
	if err != nil || len(p.Heads) > 0 || s.ReadRemote == nil {
		return p, "", err
	}
	if s.Principal.Accounts && !s.Principal.Can(authz.Admin) { // its rights may be older than the page
		return p, "", nil
	}
	heads, records, from, err := s.ReadRemote(ctx, name.Path())
	if err != nil || heads == 0 {
		return p, "", nil
	}
	lent, err := page.Through(ctx, name, heads, records)
	if err != nil {
		s.Log.Debug("read a page through a neighbor", "page", name, "node", from, "err", err)
		return p, "", nil
	}
	return lent, from, nil
}

package guests

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Offer is what a link for a page would show.
type Offer struct {
	pageref.Ref
	Files   []string // the first of them
	Allowed bool     // the caller may make one
}

// Offer returns [route.ErrNoPage] unless the caller may read a saved page under that name.
func (svc *Service) Offer(ctx context.Context, by authz.Principal, name string) (Offer, error) {
	ref, found, err := svc.cfg.Wiki.Find(ctx, name)
	if err != nil {
		return Offer{}, err
	}
	if !found || !by.CanRead(ref.Page) {
		return Offer{}, route.ErrNoPage
	}
	s, err := svc.dir.Current()
	if err != nil {
		return Offer{}, err
	}
	targets, err := svc.cfg.Wiki.LinksOf(ctx, ref.Page)
	slices.Sort(targets)
	var files []string
	for _, target := range slices.Compact(targets) {
		if len(files) < maxNamed && passFor(s, ref.Page).Covers(target) {
			files = append(files, strings.TrimPrefix(target, "-/files/"))
		}
	}
	return Offer{Ref: ref, Files: files, Allowed: checkMaker(s, by, ref.Page) == nil}, err
}

// List returns the links that a caller may revoke, the newest first. Only those count whose page has the name of a
// folder or lies in it; "" is the whole wiki.
func (svc *Service) List(by authz.Principal, folder string) ([]api.GuestLink, error) {
	return svc.list(by, folder, func(s *directory.State, l link, page string) bool {
		return rules.MayShare(s, by, page) || by.Can(authz.Share) && l.Maker == by.User
	})
}

// Visible is [Service.List] for all pages that the caller may read.
func (svc *Service) Visible(by authz.Principal, folder string) ([]api.GuestLink, error) {
	return svc.list(by, folder, func(_ *directory.State, _ link, page string) bool { return by.CanRead(page) })
}

// Active is [Service.Visible] for the links that work.
func (svc *Service) Active(by authz.Principal, folder string) ([]api.GuestLink, error) {
	links, err := svc.Visible(by, folder)
	return slices.DeleteFunc(links, func(l api.GuestLink) bool { return l.State != api.GuestLinkActive }), err
}

func (svc *Service) list(by authz.Principal, folder string, wanted func(s *directory.State, l link, page string) bool) ([]api.GuestLink, error) {
	s, err := svc.dir.Current()
	if err != nil {
		return nil, err
	}
	all, err := svc.all(s)
	if err != nil {
		return nil, err
	}
	var links []api.GuestLink
	for id, l := range all {
		names, state, err := svc.locate(s, l)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			shown := name
			if !by.CanRead(name) { // its maker must not learn where the page has gone
				shown = l.Page
			}
			if svc.isErased(l) {
				shown = format.ErasedMark
			}
			if wanted(s, l, name) && authz.Contains(folder, shown) {
				links = append(links, api.GuestLink{ID: id, Page: shown, Maker: makerOf(s, by, l), State: state, Created: l.Created, Expires: l.Expires})
				break
			}
		}
	}
	slices.SortFunc(links, func(a, b api.GuestLink) int { return cmp.Or(b.Created.Compare(a.Created), cmp.Compare(a.ID, b.ID)) })
	return links, nil
}

// Renewals lists the links that banned nodes have made, and whose keys they may therefore know.
func (svc *Service) Renewals(e storage.BanExposure) (renewals []api.Renewal, err error) {
	s, err := svc.dir.Current()
	if err != nil {
		return nil, err
	}
	all, err := svc.all(s)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(all)) {
		isTheirs, err := record.WrittenBy(svc.cfg.Store, svc.table.Type(), id, e.Nodes)
		if err != nil {
			return nil, err
		}
		if !isTheirs {
			continue
		}
		page := all[id].Page
		if svc.isErased(all[id]) {
			page = format.ErasedMark
		}
		renewals = append(renewals, api.Renewal{
			What:    "a guest link to " + page + ", which was made there",
			Command: "erwik access link rm " + id + " --data DIR",
		})
	}
	return renewals, nil
}

// makerOf returns "" for a removed user, and to an external one.
func makerOf(s *directory.State, by authz.Principal, l link) string {
	if by.IsExternal {
		return ""
	}
	if l.Maker == "" {
		return audit.Operator
	}
	return s.UserName(l.Maker)
}

// isErased reports whether the page of a link was erased as a whole, and so its name.
func (svc *Service) isErased(l link) bool {
	if !svc.cfg.Store.Erased().Has(l.Commit) {
		return false
	}
	place, err := svc.cfg.Wiki.Resolve(l.Commit)
	return err != nil || len(place.Names)+len(place.Deleted) == 0
}

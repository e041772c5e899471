package node

import (
	"cmp"
	"context"
	"time"

	"github.com/erwik/erwik/access/guests"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// openGuests opens the guest links, which the rest of access control does not need.
func (n *Node) openGuests() error {
	n.guests = guests.Open(n.access.Directory, guests.Config{
		Store: n.store, Rules: n.access.Rules, Wiki: guestWiki{n}, URL: cmp.Or(n.cfg.URLs...), Clock: time.Now,
	})
	n.onClose(n.guests.Close)
	return nil
}

// guestWiki implements [guests.Wiki]. The wiki opens later, but before the first request.
type guestWiki struct{ *Node }

func (w guestWiki) Find(ctx context.Context, raw string) (ref pageref.Ref, found bool, err error) {
	name, err := page.ParseName(raw)
	if err != nil {
		return ref, false, nil
	}
	if !w.wiki.Pages.Exists(string(name)) {
		name = cmp.Or(w.wiki.Catalog.IndexOf(string(name)), name)
	}
	commit, exists, err := (&teamWiki{w.Node}).Revision(ctx, string(name))
	return pageref.Ref{Page: string(name), Commit: commit}, exists && !commit.IsZero(), err
}

// Resolve does not fall back on the page's old name, as [teamWiki.Locate] does: another page may have that.
func (w guestWiki) Resolve(commit storage.Hash) (pageref.Place, error) {
	place, err := w.wiki.Pages.Resolve(commit)
	if place.WasDeleted {
		place.Names, place.Deleted = nil, append(place.Deleted, place.Names...)
	}
	return pageref.Place{Names: plain(place.Names), Deleted: plain(place.Deleted), Via: plain(place.Via)}, err
}

func (w guestWiki) LinksOf(ctx context.Context, name string) (targets []string, err error) {
	if err := w.wiki.Catalog.Await(ctx); err != nil { // a short name may mean a file that has just come
		return nil, err
	}
	p, err := w.wiki.Pages.Page(ctx, page.Name(name))
	if err != nil {
		return nil, err
	}
	outline, err := w.wiki.Markdown.Outline(ctx, markdown.WithoutProperties(p.Text))
	if err != nil {
		return nil, err
	}
	links := w.wiki.Catalog.LinksOf(p.Name)
	for _, l := range outline.Links {
		if target, exists := l.Find(links); exists {
			targets = append(targets, target)
		}
	}
	return targets, nil
}

// outsiders tells the wiki who gets a text although no rule names them.
type outsiders struct{ *Node }

func (o outsiders) Webhooks() ([]authz.Webhook, error) { return o.team.sender.Unfiltered() }

func (o outsiders) GuestLinks(by authz.Principal, name string) ([]api.GuestLink, error) {
	return o.guests.Visible(by, name)
}

func (o outsiders) Unconfirmed(ctx context.Context) []string { return o.accessWeb.Unconfirmed(ctx) }

package node

import (
	"cmp"
	"context"
	"time"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/team/access"
	"github.com/erwik/erwik/internal/team/access/guests"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// authority tells the wiki about users and about guests.
type authority struct {
	*access.Control
	route.Guests
}

// openAuthority opens the guest links, which the rest of access control does not need.
func openAuthority(n *Node) authority {
	n.guests = guests.Open(n.access.Directory, guests.Config{
		Store: n.store, Rules: n.access.Rules, Wiki: guestWiki{n}, URL: cmp.Or(n.cfg.URLs...), Clock: time.Now,
	})
	n.onClose(n.guests.Close)
	return authority{n.access, n.guests}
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
	return pageref.Place{Names: plain(place.Names), Deleted: plain(place.Deleted), Via: plain(place.Via)}, err
}

func (w guestWiki) FilesBelow(name string, wanted func(string) bool, most int) (names []string, err error) {
	for after := ""; ; {
		files, next, err := w.wiki.Pages.Files(name+"/", after, most)
		if err != nil {
			return nil, err
		}
		for _, f := range files {
			if f.Live && wanted(f.Name.Shown()) && len(names) < most {
				names = append(names, f.Name.Shown())
			}
		}
		if next == "" || len(names) == most {
			return names, nil
		}
		after = next
	}
}

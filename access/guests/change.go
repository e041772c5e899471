package guests

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

var errForbidden = api.Refuse(http.StatusForbidden, "guests_off", "ask an admin", "guest links are forbidden in this wiki")

// Add makes a link. Only its result has the address, which begins with origin unless the node has a public one.
func (svc *Service) Add(ctx context.Context, by authz.Principal, origin string, request api.GuestLinkRequest) (api.GuestLink, error) {
	ttl, err := directory.ParseTTL(request.TTL)
	if err != nil {
		return api.GuestLink{}, err
	}
	if ttl > maxTTL {
		return api.GuestLink{}, api.BadRequest("ttl", "a guest link lasts at most %d hours", int(maxTTL.Hours()))
	}
	offer, err := svc.Offer(ctx, by, request.Page)
	if err != nil {
		return api.GuestLink{}, err
	}
	id := directory.NewID()
	key := id + "-" + rand.Text()
	hash := sha256.Sum256([]byte(key))
	now := svc.cfg.Clock().UTC()
	l := link{Ref: offer.Ref, Hash: hash[:], Maker: by.User, Created: now, Expires: now.Add(cmp.Or(ttl, defaultTTL))}
	err = svc.dir.Change(func(s *directory.State) error { return svc.put(ctx, s, by, id, l) })
	if err != nil {
		return api.GuestLink{}, err
	}
	return api.GuestLink{
		ID: id, Page: l.Page, Maker: by.Actor(), State: api.GuestLinkActive, Created: l.Created, Expires: l.Expires,
		URL: strings.TrimSuffix(cmp.Or(svc.cfg.URL, origin), "/") + authz.GuestAddress(key, ""), Files: offer.Files,
	}, nil
}

// put stores a new link with the present readers of its page.
func (svc *Service) put(ctx context.Context, s *directory.State, by authz.Principal, id string, l link) error {
	if err := checkMaker(s, by, l.Page); err != nil {
		return err
	}
	if err := svc.checkRoom(s, l.Maker); err != nil {
		return err
	}
	// No node may have the link without the rules that keep single files from it.
	if err := svc.dir.CarryRules(ctx, append(s.RulesIn(l.Page), l.Page)...); err != nil {
		return err
	}
	l.Readers, l.Epoch = rules.ReadCondition(s, l.Page), s.Epoch
	why := audit.Note(by.Identity, "made the guest link %s for %s, until %s", id, l.Page, l.Expires.Format(time.RFC3339))
	return svc.table.PutNoted(ctx, id, l, why)
}

// checkMaker returns a refusal unless a caller may make a link for a page.
func checkMaker(s *directory.State, by authz.Principal, page string) error {
	switch {
	case s.Awaiting():
		return s.WhyAwaiting()
	case s.Sharing.NoGuests:
		return errForbidden
	case !rules.MayShare(s, by, page):
		return by.Deny("share %q with people who have no login", page)
	case !rules.MayShareOutside(s, by, page):
		return rules.ErrOutside
	}
	return nil
}

func (svc *Service) checkRoom(s *directory.State, maker string) error {
	all, err := svc.all(s)
	if err != nil {
		return err
	}
	own := 0
	for _, l := range all {
		if l.Maker == maker {
			own++
		}
	}
	if own >= maxPerMaker || len(all) >= maxLinks {
		return api.Refuse(http.StatusConflict, "limit", "remove some first",
			"the limit of guest links is reached: %d of one user, or %d in all", maxPerMaker, maxLinks)
	}
	return nil
}

// Revoke ends a link for ever. Its maker may, and whoever may share its page.
func (svc *Service) Revoke(ctx context.Context, by authz.Principal, id string) error {
	links, err := svc.List(by, "")
	if err != nil {
		return err
	}
	for _, l := range links {
		if l.ID == id {
			return svc.dir.Revoke(ctx, id, audit.Note(by.Identity, "revoked the guest link %s for %s", id, l.Page))
		}
	}
	return api.Refuse(http.StatusNotFound, "not_found", "list them: erwik access link ls", "there is no guest link with the ID %.16q", id)
}

// Settings returns whether links can be made.
func (svc *Service) Settings() (api.GuestSettings, error) {
	return directory.Read(svc.dir, func(s *directory.State) (api.GuestSettings, error) {
		return api.GuestSettings{Allowed: !s.Sharing.NoGuests}, nil
	})
}

// SetSettings allows or forbids links. Forbidding them ends all that there are.
func (svc *Service) SetSettings(ctx context.Context, by authz.Identity, wanted api.GuestSettings) error {
	why := audit.Note(by, "forbade guest links")
	if wanted.Allowed {
		why = audit.Note(by, "allowed guest links")
	}
	return svc.dir.Change(func(s *directory.State) error {
		sharing := s.Sharing
		sharing.NoGuests = !wanted.Allowed
		return s.UpdateSharing(ctx, sharing, why)
	})
}

// DropRemovedReaders takes removed users and groups out of the links that work. Call it before a rule changes: afterwards
// nobody can tell whether they were shut out before their removal, which keeps a link suspended.
func (svc *Service) DropRemovedReaders(ctx context.Context) error {
	return svc.dir.Change(func(s *directory.State) error {
		all, err := svc.all(s)
		for id, l := range all {
			if slices.ContainsFunc(slices.Concat(l.Readers...), s.IsRemoved) {
				err = errors.Join(err, svc.dropRemovedReaders(ctx, s, id, l))
			}
		}
		return err
	})
}

func (svc *Service) dropRemovedReaders(ctx context.Context, s *directory.State, id string, l link) error {
	if _, state, err := svc.locate(s, l); err != nil || state != api.GuestLinkActive {
		return err
	}
	// As for a new link, since a node may get this version first.
	if err := svc.dir.CarryRules(ctx, append(s.RulesIn(l.Page), l.Page)...); err != nil {
		return err
	}
	l.Readers = rules.WithoutRemoved(s, l.Readers)
	return svc.table.Put(ctx, id, l)
}

// endWithRights revokes the links whose makers a change has deprived of the right to make them. They work no longer
// in any case; this keeps them from coming back with the right.
func (svc *Service) endWithRights(ctx context.Context, before, after *directory.State) error {
	all, err := svc.all(after)
	if err != nil {
		return err
	}
	for id, l := range all {
		if svc.mayInvite(after, l.Maker, l.Page) || !svc.mayInvite(before, l.Maker, l.Page) {
			continue
		}
		why := audit.Note(before.Identity(l.Maker), "lost the right to the guest link %s for %s, which has ended", id, l.Page)
		if err := svc.dir.Revoke(ctx, id, why); err != nil {
			return err
		}
	}
	return nil
}

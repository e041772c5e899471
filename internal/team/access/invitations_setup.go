package access

import (
	"context"
	"crypto/rand"

	"github.com/erwik/erwik/internal/route"
)

// This file leads a new wiki to its first admin.

// Unclaimed implements [route.Authority].
func (d *Directory) Unclaimed() bool {
	s, err := d.current()
	if err != nil || s.accounts {
		return false
	}
	begun, err := d.begun()
	return err == nil && d.cfg.Clock().Sub(begun) < newFor && d.awaitsAdmin(s)
}

// OfferSetup returns the code of a link that creates the first admin, and ends the earlier one. It is empty if the
// wiki has or had accounts, or has other nodes, which may know of some.
func (d *Directory) OfferSetup() (code string, err error) {
	return read(d, func(s *state) (string, error) {
		if !d.awaitsAdmin(s) || len(s.members) > 1 {
			return "", nil
		}
		offer := &setupLink{rand.Text(), d.ticketOf(s, newID(), setupTTL)}
		offer.ticket.First = true
		d.setup.Store(offer)
		return offer.code, nil
	})
}

// foundWiki adds the first admin, and closes the wiki if they want. What can be refused is checked before any write.
func (d *Directory) foundWiki(ctx context.Context, s *state, id string, form SignUp, p password) error {
	by, request := route.Identity{Name: form.Name}, form.firstAdmin()
	closes := form.Close && s.rules[""].removed()
	if _, _, err := d.edited(s, id, request); err != nil {
		return err
	}
	if _, err := s.editedProfile(id, form.Name, request); err != nil {
		return err
	}
	if closes && !s.restricted {
		if err := d.activate(ctx, true); err != nil {
			return err
		}
	}
	if err := d.addUser(ctx, s, by, id, request, p); err != nil || !closes {
		return err
	}
	return d.putRule(ctx, s, by, "", rule{condition{{users}}, condition{{users}}, true})
}

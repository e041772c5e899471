package access

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"time"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

// This file leads a new wiki to its first admin.

// createdState names a stored value: when the data directory was created. The directories of older
// releases lack it.
const createdState = "access/created"

// noteCreation sets created. It must run before the node's first commit.
func (d *Directory) noteCreation() error {
	stored, err := d.cfg.Store.ReadState(createdState)
	switch {
	case err != nil:
		return err
	case len(stored) > 0:
		return d.created.UnmarshalText(stored[0].Value)
	case d.cfg.Store.Stats().Commits > 0:
		return nil
	}
	d.created = d.cfg.Clock()
	return d.cfg.Store.PutStateUnsynced(storage.State{Name: createdState, Value: d.created.AppendFormat(nil, time.RFC3339)})
}

// firstPage is the result of a look for the first page or file that has arrived here.
type firstPage struct {
	saved time.Time // zero if there is none
	upTo  uint64    // the last arrival at that time
}

// begun returns when the wiki was begun: with its first page, or with this data directory. It is zero if unknown.
func (d *Directory) begun() (time.Time, error) {
	first := d.firstPage.Load()
	if first == nil || first.saved.IsZero() && first.upTo != d.cfg.Store.LastArrival() {
		found, err := d.findFirstPage()
		if err != nil {
			return time.Time{}, err
		}
		first = &found
		d.firstPage.Store(first)
	}
	if first.saved.IsZero() || !d.created.IsZero() && d.created.Before(first.saved) {
		return d.created, nil
	}
	return first.saved, nil
}

func (d *Directory) findFirstPage() (firstPage, error) {
	first := firstPage{upTo: d.cfg.Store.LastArrival()}
	arrivals, _, err := d.cfg.Store.Arrivals(0, 1)
	if err != nil || len(arrivals) == 0 {
		return first, err
	}
	revisions, err := d.cfg.Store.Recent(arrivals[0].Number+1, 1)
	if len(revisions) > 0 {
		first.saved = revisions[0].Committer.When()
	}
	return first, err
}

// HasOlderPast reports whether somebody may want to go back to an older release: one has created the data directory,
// or the wiki was no longer new when this node came.
func (d *Directory) HasOlderPast() bool {
	begun, err := d.begun()
	return err != nil || d.created.IsZero() || d.created.Sub(begun) >= newFor
}

// Unclaimed implements [route.Authority].
func (d *Directory) Unclaimed() bool {
	s, err := d.current()
	if err != nil || s.accounts {
		return false
	}
	begun, err := d.begun()
	return err == nil && d.cfg.Clock().Sub(begun) < newFor && d.awaitsAdmin(s)
}

// awaitsAdmin reports whether the wiki has never had accounts, and this node can know that.
func (d *Directory) awaitsAdmin(s *state) bool {
	return !s.accounts && !s.hadUsers && d.doubts() == doubts{}
}

// setupLink stands for a link to create the first admin. Such a link may end up in a log. So, unlike a signed one,
// it works only in the process that has made it: no other node, restart or restored backup lets it be used again.
type setupLink struct {
	code   string
	ticket ticket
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

// setupTicket returns the ticket for a code of [Directory.OfferSetup] that still works.
func (d *Directory) setupTicket(s *state, code string) (t ticket, valid bool) {
	offer := d.setup.Load()
	if offer == nil || subtle.ConstantTimeCompare([]byte(code), []byte(offer.code)) != 1 {
		return t, false
	}
	return offer.ticket, d.awaitsAdmin(s) && s.honors(offer.ticket, d.cfg.Clock())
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

// This file keeps track of the links with which people choose a password, and ends them.
//
// A link is a ticket. So that admins can list and revoke it, the ticket of a user's latest link is stored under the
// user's ID, without its signature. Revoking the ticket's ID ends the link.

package invitations

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// Links is safe for concurrent use. Call the methods that write inside [directory.Directory.Change].
type Links struct {
	dir   *directory.Directory
	table *record.Table[ticket.Ticket]
	clock func() time.Time
	setup atomic.Pointer[setupLink]
}

// OpenLinks follows the links in a store until Close.
func OpenLinks(dir *directory.Directory, store *storage.Store, clock func() time.Time) *Links {
	return &Links{dir: dir, table: record.Open[ticket.Ticket](store, "access-link"), clock: clock}
}

// Close must be called before the store is closed.
func (l *Links) Close() error { return l.table.Close() }

// Of returns the links of a user that still work. After a partition, there can be several.
func (l *Links) Of(s *directory.State, user string) ([]ticket.Ticket, error) {
	stored, err := l.table.Get(user)
	if err != nil {
		return nil, err
	}
	return l.openLinks(s, stored), nil
}

// All returns the links of all users that still work. Those for a first admin are not among them.
func (l *Links) All(s *directory.State) (open []ticket.Ticket, err error) {
	stored, err := l.table.All()
	for _, r := range stored {
		open = append(open, l.openLinks(s, r)...)
	}
	return open, err
}

// honorsLink checks what a link needs besides [ticket.Valid]. It ends when its user is promoted.
func honorsLink(s *directory.State, t ticket.Ticket) bool {
	if t.Session == "" { // an old link has no ID, so it can be neither listed nor revoked
		return !s.Guarded
	}
	return t.First || directory.NarrowerRole(t.Role, s.User(t.User).Role) == s.User(t.User).Role
}

// openLinks returns the versions of a record that still work.
func (l *Links) openLinks(s *directory.State, stored record.Record[ticket.Ticket]) (open []ticket.Ticket) {
	for _, v := range stored.Versions() {
		if v.Err == nil && ticket.Valid(s, v.Value, l.clock()) && honorsLink(s, v.Value) {
			open = append(open, v.Value)
		}
	}
	return open
}

// Replace makes t the only link of its user.
func (l *Links) Replace(ctx context.Context, t ticket.Ticket, why record.Note) error {
	stored, err := l.table.Get(t.User)
	if err != nil {
		return err
	}
	for _, v := range stored.Versions() {
		if v.Value.Expires <= l.clock().Unix() {
			continue
		}
		if err := l.dir.Revoke(ctx, v.Value.Session, record.Note{}); err != nil {
			return err
		}
	}
	return l.table.Replace(ctx, stored, t, why)
}

// EndForRole ends the links that a user's new role stops, so that the former role does not bring them back.
func (l *Links) EndForRole(ctx context.Context, s *directory.State, user string, role api.Role) error {
	if role == s.User(user).Role {
		return nil
	}
	open, err := l.All(s)
	if err != nil {
		return err
	}
	for _, t := range open {
		promoted := t.User == user && directory.NarrowerRole(t.Role, role) != role
		if !promoted && t.Issuer != user {
			continue
		}
		err := l.dir.Revoke(ctx, t.Session, record.Note{})
		if err != nil {
			return err
		}
	}
	return nil
}

// Check returns the ticket for the code of a valid link. A link stands for a password, and so never for a second factor.
func (l *Links) Check(s *directory.State, code string) (ticket.Ticket, error) {
	if t, valid := l.setupTicket(s, code); valid {
		return t, nil
	}
	t, signed := ticket.Parse(ticket.ForLink, code)
	if signed && ticket.Valid(s, t, l.clock()) && honorsLink(s, t) {
		return t, nil
	}
	return ticket.Ticket{}, api.Refuse(http.StatusGone, "bad_link", "ask an admin for a new one",
		"this link is used up, expired, replaced or incomplete")
}

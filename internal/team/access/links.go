package access

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record"
)

// The ticket of a user's latest link is stored under the user's ID, without its signature. A removal under the
// ticket's ID ends the link, also on older releases.

// honorsLink checks what a link needs besides [state.honors]. It ends when its user is promoted.
func (s *state) honorsLink(t ticket) bool {
	if t.Session == "" { // an older release has made it, so it can be neither listed nor revoked
		return !s.guarded
	}
	return t.First || narrowerRole(t.Role, s.users[t.User].Role) == s.users[t.User].Role
}

// openLinks returns the links of a user that still work. After a partition, there can be several.
func (d *Directory) openLinks(s *state, stored record.Record[ticket]) (open []ticket) {
	for _, v := range stored.Versions() {
		if v.Err == nil && s.honors(v.Value, d.cfg.Clock()) && s.honorsLink(v.Value) {
			open = append(open, v.Value)
		}
	}
	return open
}

// replaceLinks makes t the only link of its user.
func (d *Directory) replaceLinks(ctx context.Context, t ticket, why record.Note) error {
	stored, err := d.links.Get(t.User)
	if err != nil {
		return err
	}
	for _, v := range stored.Versions() {
		if v.Value.Expires <= d.cfg.Clock().Unix() {
			continue
		}
		if err := d.removals.Put(ctx, v.Value.Session, removal{}); err != nil {
			return err
		}
	}
	return d.links.Replace(ctx, stored, t, why)
}

// endLinksForRole ends the links that a user's new role stops, so that the former role does not bring them back.
func (d *Directory) endLinksForRole(ctx context.Context, s *state, user string, role api.Role) error {
	if role == s.users[user].Role {
		return nil
	}
	stored, err := d.links.All()
	if err != nil {
		return err
	}
	for _, r := range stored {
		for _, t := range d.openLinks(s, r) {
			promoted := t.User == user && narrowerRole(t.Role, role) != role
			if !promoted && t.Issuer != user {
				continue
			}
			if err := d.removals.Put(ctx, t.Session, removal{}); err != nil {
				return err
			}
		}
	}
	return nil
}

// link returns the ticket of a valid link. It stands for a password, and so never for a second factor.
func (d *Directory) link(s *state, code string) (ticket, error) {
	if t, valid := d.setupTicket(s, code); valid {
		return t, nil
	}
	t, signed := parseTicket(forLink, code)
	if signed && s.honors(t, d.cfg.Clock()) && s.honorsLink(t) {
		return t, nil
	}
	return ticket{}, refuse(http.StatusGone, "bad_link", "ask an admin for a new one", "this link is used up, expired, replaced or incomplete")
}

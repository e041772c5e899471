package access

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
)

// This file turns identities of single sign-on into users. signup.go decides about newcomers, and claimed.go
// about groups.

func (d *Directory) warnAboutClaim(c Claims, claim, why string) {
	d.cfg.Logger.Warn("single sign-on: a claim is missing or unusable", "claim", claim, "why", why, "subject", c.Subject)
}

// provision creates, binds or updates the user of an identity.
func (d *Directory) provision(ctx context.Context, s *state, c Claims) (id string, err error) {
	switch {
	case len(s.awaited) > 0:
		return "", errAwaiting
	case d.doubts().joining: // an account would make the join fail
		return "", errJoining
	case c.Subject == "" || len(c.Subject) > maxSubject || !utf8.ValidString(c.Subject):
		return "", route.BadRequest("identity", "want 1 to %d bytes of UTF-8", maxSubject)
	}
	invited, err := d.invitee(s, c)
	if err != nil {
		return "", err
	}
	if invited != "" {
		return invited, d.bind(ctx, s, invited, c)
	}
	id = s.externals[c.identity()]
	if id != "" {
		return id, d.refresh(ctx, s, id, c)
	}
	return d.create(ctx, s, c)
}

// create adds a newcomer. The ID is a hash of the identity, so both sides of a partition create the same user.
func (d *Directory) create(ctx context.Context, s *state, c Claims) (id string, err error) {
	id = fmt.Sprintf("%.16x", sha256.Sum256([]byte(c.Issuer+"\x00"+c.Subject)))
	_, known := s.externals[c.identity()]
	_, rebound := s.users[id]
	if known || rebound || s.isRemoved(id) {
		return "", refuse(http.StatusForbidden, "removed", "ask an admin", "the account of the identity %q was removed", c.Subject)
	}
	if err := s.settings.SignUp.admit(c); err != nil {
		d.cfg.Logger.Warn("single sign-on: a newcomer is refused", "issuer", c.Issuer, "why", err)
		return "", err
	}
	if err := checkRoom(fullOfUsers, len(s.users), maxUsers); err != nil {
		return "", err
	}
	u := user{Name: s.freeLike(c.Name), Role: cmp.Or(d.cfg.SSO.Role, api.RoleReader), External: c.identity()}
	u = d.withClaims(s, u, c)
	why := note(route.Identity{Name: u.Name}, "joined as %s through single sign-on, with the identity %q", u.Role, c.Subject)
	return id, s.updateUser(ctx, id, u, why)
}

// refresh stores what has changed at the provider. Most logins write nothing, because logs are never pruned.
func (d *Directory) refresh(ctx context.Context, s *state, id string, c Claims) error {
	if s.standings[id].Suspended {
		return errSuspended
	}
	old := s.users[id]
	u := d.withClaims(s, old, c)
	var changes []string
	if !slices.Equal(u.Claimed, old.Claimed) {
		changes = append(changes, fmt.Sprintf("the groups %.64q", u.Claimed))
	}
	if u.Email != old.Email {
		changes = append(changes, "a new e-mail address")
	}
	if len(changes) > 0 {
		why := note(route.Identity{Name: u.Name}, "got %s from the provider", strings.Join(changes, " and "))
		return s.updateUser(ctx, id, u, why)
	}
	if u.ClaimedEmail == old.ClaimedEmail && !s.needsRenewal(old, d.cfg.Clock()) {
		return nil
	}
	err := s.updateUser(ctx, id, u, record.Note{})
	if err != nil && !s.lapsed[id] { // no right depends on it yet, so a full disk need not end the login
		d.cfg.Logger.Warn("single sign-on: renew the claims of a user", "user", u.Name, "err", err)
		return nil
	}
	return err
}

// withClaims returns a user with the groups and the address of a login. An address that somebody has changed or
// removed in the wiki stays so. A proxy's groups count only for one request.
func (d *Directory) withClaims(s *state, u user, c Claims) user {
	if c.Issuer == proxyIssuer {
		return u
	}
	u.Claimed, u.ClaimedAt = d.groupsToKeep(s, c), d.cfg.Clock().Unix()
	if c.Email == "" {
		return u
	}
	if err := checkEmail(c.Email); err != nil {
		d.warnAboutClaim(c, "email", err.Error())
		return u
	}
	if u.Email == u.ClaimedEmail {
		u.Email = c.Email
	}
	u.ClaimedEmail = c.Email
	return u
}

// claimedDisplay returns the record of a user after a login by single sign-on, and whether that differs.
// A name that somebody has changed or removed in the wiki stays so.
func (s *state) claimedDisplay(id, claimed string) (next display, differs bool, err error) {
	next = s.displays[id]
	if claimed == "" || claimed == next.Claimed {
		return next, false, nil
	}
	name, err := parseDisplayName(claimed)
	if err != nil || name == "" || name == next.Claimed {
		return next, false, err
	}
	if next.Name == next.Claimed {
		next.Name = name
	}
	next.Claimed = name
	return next, true, nil
}

// adoptDisplayName stores the name that single sign-on has given. No login fails because of it.
func (d *Directory) adoptDisplayName(ctx context.Context, id string, c Claims) {
	s, err := d.current()
	if err != nil {
		return // the login reports it
	}
	next, differs, err := s.claimedDisplay(id, c.DisplayName)
	if differs {
		var why record.Note
		if next.Name != s.displays[id].Name {
			why = note(s.identity(id), "got the display name %q from single sign-on", next.Name)
		}
		err = d.displays.PutNoted(ctx, id, next, why)
	}
	if err != nil {
		d.warnAboutClaim(c, "name", err.Error())
	}
}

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
	"github.com/erwik/erwik/internal/team/access/claims"
)

// This file turns identities of single sign-on into users. signup.go decides about newcomers, and claimed.go
// about groups.

// Claims is what a provider or a proxy has confirmed about a person.
type Claims struct {
	Issuer, Subject string // together, the identity
	Name, Email     string
	DisplayName     string
	Domain          string // see [claims.Person]
	Groups          []string
	Problems        []claims.Problem // for the log
	// Invitation is the code of a link that the person has brought, or empty.
	Invitation string
	Client     Client // for the log of failed logins
}

func (c Claims) identity() external { return external{c.Issuer, c.Subject} }

// LoginExternal logs in the user with an identity, who is created if need be. Only an invitation leads a new
// identity to an existing user.
func (d *Directory) LoginExternal(ctx context.Context, c Claims) (session Session, err error) {
	for _, p := range c.Problems {
		d.warnAboutClaim(c, p.Claim, p.Why)
	}
	err = d.change(func(s *state) error {
		id, err := d.provision(ctx, s, c)
		if err != nil {
			d.noteFailure(s, c.Client, s.externals[c.identity()], fmt.Sprintf("%.500s", err))
			return err
		}
		d.adoptDisplayName(ctx, id, c)
		d.cfg.Logger.Info("login", "issuer", c.Issuer, "subject", c.Subject)
		session, err = d.newSession(id, byProvider)
		return err
	})
	return session, err
}

func (d *Directory) warnAboutClaim(c Claims, claim, why string) {
	d.cfg.Logger.Warn("single sign-on: a claim is missing or unusable", "claim", claim, "why", why, "subject", c.Subject)
}

// proxyGroups splits the groups that a proxy names. Most separate them by commas, and authentik by bars.
func proxyGroups(header string) []string {
	names := strings.FieldsFunc(header, func(r rune) bool { return r == ',' || r == '|' })
	return api.Map(names, strings.TrimSpace)
}

// proxyUser returns the user whom a trusted proxy has named, and a state that has this user.
func (d *Directory) proxyUser(r *http.Request, s *state) (_ *state, user string, err error) {
	names := r.Header.Values(d.cfg.SSO.UserHeader)
	if len(names) > 1 {
		return nil, "", route.BadRequest(d.cfg.SSO.UserHeader, "the header came twice; the proxy must replace it, not add it")
	}
	c := Claims{Issuer: proxyIssuer, Subject: names[0], Name: names[0], DisplayName: r.Header.Get(d.cfg.SSO.NameHeader)}
	if user = s.externals[c.identity()]; user != "" {
		s, err = d.followProxyName(r.Context(), s, user, c)
		return s, user, err
	}
	c.Groups = proxyGroups(strings.Join(r.Header.Values(d.cfg.SSO.GroupsHeader), ","))
	if checkEmail(c.Subject) == nil {
		c.Domain = claims.DomainOf(c.Subject)
	}
	err = d.change(func(s *state) (err error) {
		user, err = d.provision(r.Context(), s, c)
		if err == nil {
			d.adoptDisplayName(r.Context(), user, c)
		}
		return err
	})
	if err != nil {
		return nil, "", err
	}
	if s, err = d.current(); err == nil && s.users[user].Role == "" {
		err = errRemoved
	}
	return s, user, err
}

// followProxyName returns a state with the display name that a proxy has sent. Most requests change nothing.
func (d *Directory) followProxyName(ctx context.Context, s *state, user string, c Claims) (*state, error) {
	if _, differs, _ := s.claimedDisplay(user, c.DisplayName); !differs || s.standings[user].Suspended {
		return s, nil
	}
	d.writing.Lock()
	defer d.writing.Unlock()
	d.adoptDisplayName(ctx, user, c)
	s, err := d.current()
	if err == nil && s.users[user].Role == "" {
		err = errRemoved
	}
	return s, err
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

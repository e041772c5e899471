package sso

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"unicode/utf8"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/state/record"
)

// Provision returns the user with an identity, who is created or updated if need be. Only an invitation leads a new
// identity to an existing user. Call it inside a change of the directory, whose state does not show what it writes.
func (svc *Service) Provision(ctx context.Context, s *directory.State, c Claims) (id string, err error) {
	for _, p := range c.Problems {
		svc.warnAboutClaim(c, p.Claim, p.Why)
	}
	id, err = svc.saveUser(ctx, s, c)
	if err != nil {
		return "", err
	}
	svc.adoptDisplayName(ctx, id, c)
	return id, nil
}

func (svc *Service) warnAboutClaim(c Claims, claim, why string) {
	svc.cfg.Logger.Warn("single sign-on: a claim is missing or unusable", "claim", claim, "why", why, "subject", c.Subject)
}

// saveUser creates, binds or updates the user of an identity.
func (svc *Service) saveUser(ctx context.Context, s *directory.State, c Claims) (id string, err error) {
	switch {
	case s.Awaiting():
		return "", s.WhyAwaiting()
	case svc.dir.Doubts().Joining: // an account would make the join fail
		return "", directory.ErrJoining
	case c.Subject == "" || len(c.Subject) > directory.MaxSubject || !utf8.ValidString(c.Subject):
		return "", api.BadRequest("identity", "want 1 to %d bytes of UTF-8", directory.MaxSubject)
	}
	invited, err := svc.invitee(s, c)
	if err != nil {
		return "", err
	}
	if invited != "" {
		return invited, svc.bind(ctx, s, invited, c)
	}
	id = s.UserOf(c.Identity())
	if id != "" {
		return id, svc.refresh(ctx, s, id, c)
	}
	if c.Outage != nil && c.Outage.LacksProfile { // a name is for good
		return "", c.Outage.Refusal
	}
	return svc.create(ctx, s, c)
}

// create adds a newcomer. The ID is a hash of the identity, so both sides of a partition create the same user.
func (svc *Service) create(ctx context.Context, s *directory.State, c Claims) (id string, err error) {
	id = fmt.Sprintf("%.16x", sha256.Sum256([]byte(c.Issuer+"\x00"+c.Subject)))
	known := s.KnowsIdentity(c.Identity())
	rebound := s.HasUser(id)
	if known || rebound || s.IsRemoved(id) {
		return "", api.Refuse(http.StatusForbidden, "removed", "ask an admin", "the account of the identity %q was removed", c.Subject)
	}
	if err := checkNotExternal(s, c); err != nil {
		svc.cfg.Logger.Warn("single sign-on: a newcomer is refused", "issuer", c.Issuer, "why", err)
		return "", err
	}
	if err := admit(s.Settings.SignUp, c); err != nil {
		if c.Outage != nil && !s.Settings.SignUp.InvitedOnly { // the missing claims may admit them
			return "", c.Outage.Refusal
		}
		svc.cfg.Logger.Warn("single sign-on: a newcomer is refused", "issuer", c.Issuer, "why", err)
		return "", err
	}
	if err := directory.CheckRoom(directory.FullOfUsers, s.UserCount(), directory.MaxUsers); err != nil {
		return "", err
	}
	u := directory.User{Name: s.FreeNameLike(c.Name), Role: cmp.Or(svc.cfg.Role, api.RoleReader), External: c.Identity()}
	u = svc.withClaims(s, u, c)
	if err := svc.dir.CloseBeforeFirstUser(ctx, s, authz.Identity{Name: u.Name}); err != nil {
		return "", err
	}
	why := audit.Note(authz.Identity{Name: u.Name}, "joined as %s through single sign-on, with the identity %q", audit.Role(u.Role), c.Subject)
	return id, s.UpdateUser(ctx, id, u, why)
}

// refresh stores what has changed at the provider. Most logins write nothing, because logs are never pruned.
func (svc *Service) refresh(ctx context.Context, s *directory.State, id string, c Claims) error {
	if s.Standing(id).Suspended {
		return directory.ErrSuspended
	}
	old := s.User(id)
	u := svc.withClaims(s, old, c)
	var changes []i18n.Message
	if !slices.Equal(u.Claimed, old.Claimed) {
		changes = append(changes, i18n.Format("the groups %.64q", u.Claimed))
	}
	if u.Email != old.Email {
		changes = append(changes, i18n.Phrase("a new e-mail address"))
	}
	if len(changes) > 0 {
		news := changes[0]
		if len(changes) > 1 {
			news = audit.Change("%s and %s", changes[0], changes[1])
		}
		why := audit.Note(authz.Identity{Name: u.Name}, "got %s from the provider", news)
		return s.UpdateUser(ctx, id, u, why)
	}
	renews := u.ClaimedAt != old.ClaimedAt && needsRenewal(s, old, svc.cfg.Clock())
	if u.ClaimedEmail == old.ClaimedEmail && !renews {
		return nil
	}
	err := s.UpdateUser(ctx, id, u, record.Note{})
	if err != nil && !s.ClaimsExpired(id) { // no right depends on it yet, so a full disk need not end the login
		svc.cfg.Logger.Warn("single sign-on: renew the claims of a user", "user", u.Name, "err", err)
		return nil
	}
	return err
}

// withClaims returns a user with the groups and the address of a login. An address that somebody has changed or
// removed in the wiki stays so. A proxy's groups count only for one request.
func (svc *Service) withClaims(s *directory.State, u directory.User, c Claims) directory.User {
	if c.Issuer == directory.ProxyIssuer {
		return u
	}
	if c.Outage == nil || !c.Outage.LacksGroups {
		u.Claimed, u.ClaimedAt = svc.groupsToKeep(s, c), svc.cfg.Clock().Unix()
	}
	if c.Email == "" {
		return u
	}
	if err := directory.CheckEmail(c.Email); err != nil {
		svc.warnAboutClaim(c, "email", err.Error())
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
func claimedDisplay(s *directory.State, id, claimed string) (next directory.Display, differs bool, err error) {
	next = s.Display(id)
	if claimed == "" || claimed == next.Claimed {
		return next, false, nil
	}
	name, err := directory.ParseDisplayName(claimed)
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
func (svc *Service) adoptDisplayName(ctx context.Context, id string, c Claims) {
	s, err := svc.dir.Current()
	if err != nil {
		return // the login reports it
	}
	next, differs, err := claimedDisplay(s, id, c.DisplayName)
	if differs {
		var why record.Note
		if next.Name != s.Display(id).Name {
			why = audit.Note(s.Identity(id), "got the display name %q from single sign-on", next.Name)
		}
		err = svc.dir.PutDisplay(ctx, id, next, why)
	}
	if err != nil {
		svc.warnAboutClaim(c, "name", err.Error())
	}
}

package logins

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/sso"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// This file checks passwords. secondfactor.go has what may follow, and session.go the result.

var (
	// ErrNoPasswords refuses a password while the settings have switched them off.
	ErrNoPasswords = api.Refuse(http.StatusForbidden, "no_passwords", "use single sign-on", "this wiki takes no passwords")
	errBadLogin    = api.Refuse(http.StatusForbidden, "bad_login", "if you forgot it, ask an admin for a link",
		"the name or the password is wrong")
	errBadPassword = api.Refuse(http.StatusForbidden, "bad_login", "type it again", "your present password is missing or wrong")
)

// Login checks a password. The result has only a [Step] if a second factor is due.
func (svc *Service) Login(ctx context.Context, client Client, name, plain string) (Session, error) {
	s, err := svc.dir.Current()
	if err != nil {
		return Session{}, err
	}
	user, err := svc.authenticate(ctx, s, client, name, plain)
	if err != nil {
		return Session{}, err
	}
	if s.Standing(user).Suspended {
		svc.noteFailure(s, client, user, i18n.Phrase("suspended"))
	}
	return svc.afterPassword(s, user)
}

// authenticate returns the only user who has both the name, or that e-mail address, and the password.
func (svc *Service) authenticate(ctx context.Context, s *directory.State, client Client, name, plain string) (user string, err error) {
	switch {
	case s.Awaiting():
		return "", s.WhyAwaiting()
	case s.Settings.NoPasswords:
		return "", ErrNoPasswords
	}
	candidates := s.UsersNamed(name)
	if len(candidates) == 0 {
		candidates = []string{s.UserWithAddress(name)} // also "", since the time must not show that the name is unknown
	}
	meant := ""
	if len(candidates) == 1 {
		meant = candidates[0]
	}
	refund, err := svc.beginLogin(s, client, name, meant)
	if err != nil {
		svc.noteLock(s, client, candidates[0], err)
		return "", err
	}
	for _, id := range candidates {
		right, err := svc.cfg.Hasher.Verify(ctx, plain, s.Password(id))
		switch {
		case err != nil:
			return "", err
		case right && user != "":
			return s.FindUser(name) // fails, and lists the choices
		case right:
			user = id
		}
	}
	if user == "" {
		svc.noteFailure(s, client, candidates[0], i18n.Phrase("wrong name or password"))
		return "", errBadLogin
	}
	refund()
	return user, nil
}

// hasPassword reports whether a user has a password that the wiki takes.
func hasPassword(s *directory.State, user string) bool {
	return s.Password(user).Hash != "" && !s.Settings.NoPasswords
}

// ConfirmPassword asks a user who is logged in for the password again. Users without one pass.
func (svc *Service) ConfirmPassword(ctx context.Context, user string, client Client, plain string) error {
	s, err := svc.dir.Current()
	if err != nil || !hasPassword(s, user) {
		return err
	}
	return svc.reauthenticate(ctx, s, client, user, plain)
}

// reauthenticate checks the password of a user who is logged in.
func (svc *Service) reauthenticate(ctx context.Context, s *directory.State, client Client, user, plain string) error {
	if s.Settings.NoPasswords {
		return ErrNoPasswords
	}
	refund, err := svc.attempts.beginKnown(svc.cfg.Clock(), user)
	if err != nil {
		svc.noteLock(s, client, user, err)
		return err
	}
	right, err := svc.cfg.Hasher.Verify(ctx, plain, s.Password(user))
	if err != nil {
		return err
	}
	if !right {
		svc.noteFailure(s, client, user, i18n.Phrase("wrong password when asked again"))
		return errBadPassword
	}
	refund()
	return nil
}

// LoginExternal logs in the user with an identity of single sign-on, who is created if need be.
func (svc *Service) LoginExternal(ctx context.Context, client Client, c sso.Claims) (session Session, err error) {
	err = svc.dir.Change(func(s *directory.State) error {
		id, err := svc.cfg.SSO.Provision(ctx, s, c)
		if err != nil {
			svc.noteFailure(s, client, s.UserOf(c.Identity()), reasonOf(err))
			return err
		}
		svc.cfg.Logger.Info("login", "issuer", c.Issuer, "subject", c.Subject)
		session, err = svc.newSession(id, byProvider)
		return err
	})
	return session, err
}

// ChangePassword ends all logins of a user who knows the old password, and returns a new one.
func (svc *Service) ChangePassword(ctx context.Context, by authz.Identity, client Client, old, plain string) (Session, error) {
	before, err := svc.dir.Current()
	if err != nil {
		return Session{}, err
	}
	if err := svc.reauthenticate(ctx, before, client, by.User, old); err != nil {
		return Session{}, err
	}
	p, err := svc.cfg.Hasher.Chosen(ctx, by.Name, plain)
	if err != nil {
		return Session{}, err
	}
	var session Session
	err = svc.changeAuthenticated(before, by.User, func(*directory.State) (err error) {
		if err := svc.dir.PutPassword(ctx, by.User, p, audit.Note(by, "changed their password")); err != nil {
			return err
		}
		session, err = svc.newSession(by.User, byPassword)
		return err
	})
	return session, err
}

// changeAuthenticated is [directory.Directory.Change] for a user who was authenticated in an earlier state. It refuses if the
// user's logins have been ended since.
func (svc *Service) changeAuthenticated(before *directory.State, user string, fn func(*directory.State) error) error {
	return svc.dir.Change(func(s *directory.State) error {
		same := s.Password(user) == before.Password(user) && s.Standing(user) == before.Standing(user) &&
			s.Factor(user).Stamp == before.Factor(user).Stamp
		if !same {
			return api.Refuse(http.StatusConflict, "changed", "log in again", "the account was changed meanwhile")
		}
		return fn(s)
	})
}

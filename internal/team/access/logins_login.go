package access

import (
	"context"
	"fmt"
	"net/http"

	"github.com/erwik/erwik/internal/route"
)

// This file checks passwords. secondfactor.go has what may follow, and session.go the result.

var (
	errNoPasswords = refuse(http.StatusForbidden, "no_passwords", "use single sign-on", "this wiki takes no passwords")
	errBadLogin    = refuse(http.StatusForbidden, "bad_login", "if you forgot it, ask an admin for a link",
		"the name or the password is wrong")
	errBadPassword = refuse(http.StatusForbidden, "bad_login", "type it again", "your present password is missing or wrong")
)

// Login checks a password. The result has only a [Step] if a second factor is due.
func (d *Directory) Login(ctx context.Context, client Client, name, plain string) (Session, error) {
	s, err := d.current()
	if err != nil {
		return Session{}, err
	}
	user, err := d.authenticate(ctx, s, client, name, plain)
	if err != nil {
		return Session{}, err
	}
	if s.standings[user].Suspended {
		d.noteFailure(s, client, user, "suspended")
	}
	return d.afterPassword(s, user)
}

// authenticate returns the only user who has both the name and the password.
func (d *Directory) authenticate(ctx context.Context, s *state, client Client, name, plain string) (user string, err error) {
	switch {
	case len(s.awaited) > 0:
		return "", errAwaiting
	case s.settings.NoPasswords:
		return "", errNoPasswords
	}
	candidates := s.userNames.matching(name)
	if len(candidates) == 0 {
		candidates = []string{""} // the time must not show that the name is unknown
	}
	meant := ""
	if len(candidates) == 1 {
		meant = candidates[0]
	}
	refund, err := d.beginLogin(s, client, name, meant)
	if err != nil {
		d.noteLock(s, client, candidates[0], err)
		return "", err
	}
	for _, id := range candidates {
		right, err := d.hasher.verify(ctx, plain, s.passwords[id])
		switch {
		case err != nil:
			return "", err
		case right && user != "":
			return s.userNames.find("user", name) // fails, and lists the choices
		case right:
			user = id
		}
	}
	if user == "" {
		d.noteFailure(s, client, candidates[0], "wrong name or password")
		return "", errBadLogin
	}
	refund()
	return user, nil
}

// hasPassword reports whether a user has a password that the wiki takes.
func (s *state) hasPassword(user string) bool {
	return s.passwords[user].Hash != "" && !s.settings.NoPasswords
}

// ConfirmPassword asks a user who is logged in for the password again. Users without one pass.
func (d *Directory) ConfirmPassword(ctx context.Context, user string, client Client, plain string) error {
	s, err := d.current()
	if err != nil || !s.hasPassword(user) {
		return err
	}
	return d.reauthenticate(ctx, s, client, user, plain)
}

// reauthenticate checks the password of a user who is logged in.
func (d *Directory) reauthenticate(ctx context.Context, s *state, client Client, user, plain string) error {
	if s.settings.NoPasswords {
		return errNoPasswords
	}
	refund, err := d.attempts.beginKnown(d.cfg.Clock(), user)
	if err != nil {
		d.noteLock(s, client, user, err)
		return err
	}
	right, err := d.hasher.verify(ctx, plain, s.passwords[user])
	if err != nil {
		return err
	}
	if !right {
		d.noteFailure(s, client, user, "wrong password when asked again")
		return errBadPassword
	}
	refund()
	return nil
}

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

// ChangePassword ends all logins of a user who knows the old password, and returns a new one.
func (d *Directory) ChangePassword(ctx context.Context, by route.Identity, client Client, old, plain string) (Session, error) {
	before, err := d.current()
	if err != nil {
		return Session{}, err
	}
	if err := d.reauthenticate(ctx, before, client, by.User, old); err != nil {
		return Session{}, err
	}
	p, err := d.hasher.newPassword(ctx, by.Name, plain)
	if err != nil {
		return Session{}, err
	}
	var session Session
	err = d.changeAuthenticated(before, by.User, func(*state) (err error) {
		if err := d.passwords.PutNoted(ctx, by.User, p, note(by, "changed their password")); err != nil {
			return err
		}
		session, err = d.newSession(by.User, byPassword)
		return err
	})
	return session, err
}

// changeAuthenticated is [Directory.change] for a user who was authenticated in an earlier state. It refuses if the
// user's logins have been ended since.
func (d *Directory) changeAuthenticated(before *state, user string, fn func(*state) error) error {
	return d.change(func(s *state) error {
		same := s.passwords[user] == before.passwords[user] && s.standings[user] == before.standings[user] &&
			s.factors[user].Stamp == before.factors[user].Stamp
		if !same {
			return refuse(http.StatusConflict, "changed", "log in again", "the account was changed meanwhile")
		}
		return fn(s)
	})
}

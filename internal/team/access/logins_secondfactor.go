package access

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/factor"
)

// A second factor guards the login by password. Tokens have none, and single sign-on leaves it to the provider.

// Step is what a person must do after the password: type a code, with [Directory.FinishLogin].
type Step struct {
	Ticket string // says that the password was right
	Name   string // of the user
	Secret string // set: the person must first give it to an app
}

var (
	errBadStep = refuse(http.StatusForbidden, "bad_step", "log in again",
		"this login took too long, or the account has changed")
	errBadCode = refuse(http.StatusForbidden, "bad_code", "type the code that the app shows now, and check its clock",
		"the code is wrong")
	errSpentCode = refuse(http.StatusForbidden, "bad_code", "wait for the app's next code, or take another recovery code",
		"this code has been used")
	errVoidFactor = refuse(http.StatusForbidden, "bad_code", "ask an admin to reset it",
		"your second factor was set up on a node that is now banned")
	errNoFactor = refuse(http.StatusConflict, "no_factor", "check the name", "this account has no second factor")
)

func (s *state) needsFactor(user string) bool {
	duty := s.settings.SecondFactor
	return duty == api.FactorAll || duty == api.FactorAdmins && s.users[user].Role == api.RoleAdmin
}

func (s *state) lacksFactor(user string) bool {
	return s.needsFactor(user) && !s.factors[user].enrolled()
}

// afterPassword returns the login of a user who has shown the password, or the step that comes first.
func (d *Directory) afterPassword(s *state, user string) (Session, error) {
	switch {
	case s.standings[user].Suspended:
		return Session{}, errSuspended
	case s.factors[user].enrolled():
		return d.newStep(s, user, ""), nil
	case s.needsFactor(user):
		return d.newStep(s, user, factor.NewSecret()), nil
	}
	return d.sessionIn(s, user, byPassword)
}

// afterNewCredentials is afterPassword with what the caller has just written.
func (d *Directory) afterNewCredentials(user string) (Session, error) {
	return read(d, func(s *state) (Session, error) { return d.afterPassword(s, user) })
}

func (d *Directory) newStep(s *state, user, secret string) Session {
	t := d.ticketOf(s, user, stepTTL)
	t.Secret = secret
	return Session{Step: &Step{Ticket: d.sign(forStep, t), Name: s.userName(user), Secret: secret}}
}

// FinishLogin takes the code for a [Step]. If that sets up the second factor, it returns the recovery codes.
// With an error, the session has the step again if another code may follow.
func (d *Directory) FinishLogin(
	ctx context.Context, client Client, step, code string,
) (session Session, recovery []string, err error) {
	s, err := d.current()
	if err != nil {
		return session, nil, err
	}
	t, signed := parseTicket(forStep, step)
	if !signed || !s.honors(t, d.cfg.Clock()) || !s.honorsPassword(t) {
		return session, nil, errBadStep
	}
	f := s.factors[t.User]
	if t.Secret != "" {
		f = secondFactor{Secret: t.Secret}
	}
	if err := d.checkCode(ctx, s, client, t.User, f, code); err != nil {
		return Session{Step: &Step{Ticket: step, Name: s.userName(t.User), Secret: t.Secret}}, nil, err
	}
	if t.Secret != "" {
		return d.enroll(ctx, s, t.User, t.Secret)
	}
	session, err = d.sessionIn(s, t.User, byPassword)
	return session, nil, err
}

// enroll stores a second factor, which ends the user's other logins by password.
func (d *Directory) enroll(
	ctx context.Context, before *state, user, secret string,
) (session Session, recovery []string, err error) {
	recovery, hashes := factor.NewRecoveryCodes()
	err = d.changeAuthenticated(before, user, func(s *state) (err error) {
		f := secondFactor{Stamp: newID(), Secret: secret, Recovery: hashes}
		if err := s.updateFactor(ctx, user, f, note(s.identity(user), "set up a second factor")); err != nil {
			return err
		}
		session, err = d.newSession(user, byPassword)
		return err
	})
	if err != nil {
		return Session{}, nil, err
	}
	return session, recovery, nil
}

// checkCode uses up a code of the app, or a recovery code.
func (d *Directory) checkCode(ctx context.Context, s *state, client Client, user string, f secondFactor, code string) error {
	if f.Void {
		return errVoidFactor
	}
	now := d.cfg.Clock()
	refund, err := d.attempts.codes.Begin(now, user)
	if err != nil {
		d.noteLock(s, client, user, errCodesLocked)
		return errCodesLocked
	}
	id, byApp := factor.MatchApp(f.Secret, code, now)
	right := byApp
	if !byApp {
		id, right = factor.MatchRecovery(f.Recovery, code)
	}
	if !right {
		d.noteFailure(s, client, user, "wrong code")
		return errBadCode
	}
	unused := !s.isRemoved(id) && d.cfg.Journals.Spend(ctx, id)
	if !unused {
		d.noteFailure(s, client, user, "used code")
		return errSpentCode
	}
	refund()
	if byApp {
		return nil
	}
	return d.removals.PutNoted(ctx, id, removal{}, note(s.identity(user), "used a recovery code"))
}

// BeginEnrollment returns the step with which a user who is logged in sets up a second factor.
func (d *Directory) BeginEnrollment(ctx context.Context, user string, client Client, plain string) (Session, error) {
	s, err := d.current()
	switch {
	case err != nil:
		return Session{}, err
	case !s.guarded:
		return Session{}, refuse(http.StatusConflict, "inactive", "ask an admin to switch them on: erwik logins set --yes",
			"this wiki has no second factors yet")
	case s.factors[user].enrolled():
		return Session{}, refuse(http.StatusConflict, "exists", "remove it first", "you have a second factor")
	}
	if err := d.reauthenticate(ctx, s, client, user, plain); err != nil {
		return Session{}, err
	}
	return d.newStep(s, user, factor.NewSecret()), nil
}

// RenewRecoveryCodes replaces the recovery codes of a user who shows both factors.
func (d *Directory) RenewRecoveryCodes(ctx context.Context, user string, client Client, plain, code string) ([]string, error) {
	recovery, hashes := factor.NewRecoveryCodes()
	err := d.changeWithBothFactors(ctx, user, client, plain, code, func(s *state) error {
		f := s.factors[user]
		f.Recovery = hashes
		return s.updateFactor(ctx, user, f, note(s.identity(user), "made new recovery codes"))
	})
	if err != nil {
		return nil, err
	}
	return recovery, nil
}

// RemoveFactor ends the second factor and the logins of a user who shows both factors. It returns a new login, or
// the step to set up another factor.
func (d *Directory) RemoveFactor(
	ctx context.Context, user string, client Client, plain, code string,
) (session Session, err error) {
	err = d.changeWithBothFactors(ctx, user, client, plain, code, func(s *state) (err error) {
		why := note(s.identity(user), "removed their second factor")
		if err := s.updateFactor(ctx, user, secondFactor{Stamp: newID()}, why); err != nil {
			return err
		}
		session, err = d.afterNewCredentials(user)
		return err
	})
	return session, err
}

func (d *Directory) changeWithBothFactors(
	ctx context.Context, user string, client Client, plain, code string, fn func(*state) error,
) error {
	s, err := d.current()
	if err != nil {
		return err
	}
	if !s.factors[user].enrolled() {
		return errNoFactor
	}
	if err := d.reauthenticate(ctx, s, client, user, plain); err != nil {
		return err
	}
	if err := d.checkCode(ctx, s, client, user, s.factors[user], code); err != nil {
		return err
	}
	return d.changeAuthenticated(s, user, fn)
}

// ResetFactor ends the second factor of a user who has lost it, and the user's logins by password.
func (d *Directory) ResetFactor(ctx context.Context, by route.Identity, name string) error {
	return d.change(func(s *state) error {
		id, err := s.userNames.find("user", name)
		if err != nil {
			return err
		}
		if !s.factors[id].enrolled() {
			return errNoFactor
		}
		return s.updateFactor(ctx, id, secondFactor{Stamp: newID()}, note(by, "reset the second factor of %s", s.userName(id)))
	})
}

// Credentials is what the page of an account must know beside [api.User].
type Credentials struct {
	Password      bool // the user has one, and the wiki takes it
	Guarded       bool // the wiki allows second factors and suspensions
	RecoveryCodes int  // that are unused
}

// CredentialsOf describes how a user logs in, by ID.
func (d *Directory) CredentialsOf(user string) (Credentials, error) {
	return read(d, func(s *state) (Credentials, error) {
		c := Credentials{Password: s.hasPassword(user), Guarded: s.guarded}
		for _, hash := range s.factors[user].Recovery {
			if !s.isRemoved(hash) {
				c.RecoveryCodes++
			}
		}
		return c, nil
	})
}

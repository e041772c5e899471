package logins

import (
	"context"
	"net/http"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// A second factor guards the login by password. Tokens have none, and single sign-on leaves it to the provider.

// Step is what a person must do after the password: type a code, with [Service.FinishLogin].
type Step struct {
	Ticket string // says that the password was right
	Name   string // of the user
	Secret string // set: the person must first give it to an app
}

var (
	errBadStep = api.Refuse(http.StatusForbidden, "bad_step", "log in again",
		"this login took too long, or the account has changed")
	errBadCode = api.Refuse(http.StatusForbidden, "bad_code", "type the code that the app shows now, and check its clock",
		"the code is wrong")
	errSpentCode = api.Refuse(http.StatusForbidden, "bad_code", "wait for the app's next code, or take another recovery code",
		"this code has been used")
	errVoidFactor = api.Refuse(http.StatusForbidden, "bad_code", "ask an admin to reset it",
		"your second factor was set up on a node that is now banned")
	errNoFactor = api.Refuse(http.StatusConflict, "no_factor", "reload the page", "this account has no second factor")
	// errNothingToReset is for an admin, whose user is probably locked out for another reason.
	errNothingToReset = api.Refuse(http.StatusConflict, "no_factor", "if the password is lost, make a new link with erwik user invite NAME",
		"this account has no second factor")
)

func needsFactor(s *directory.State, user string) bool {
	duty := s.Settings.SecondFactor
	return duty == api.FactorAll || duty == api.FactorAdmins && s.User(user).Role == api.RoleAdmin
}

func lacksFactor(s *directory.State, user string) bool {
	return needsFactor(s, user) && !s.Factor(user).Enrolled()
}

// afterPassword returns the login of a user who has shown the password, or the step that comes first.
func (svc *Service) afterPassword(s *directory.State, user string) (Session, error) {
	switch {
	case s.Standing(user).Suspended:
		return Session{}, directory.ErrSuspended
	case s.Factor(user).Enrolled():
		return svc.newStep(s, user, ""), nil
	case needsFactor(s, user):
		return svc.newStep(s, user, NewAppSecret()), nil
	}
	return svc.sessionIn(s, user, byPassword)
}

// AfterNewCredentials returns the login of a user whose password or second factor the caller has just written, or the
// step that comes first. It checks no credential.
func (svc *Service) AfterNewCredentials(user string) (Session, error) {
	return directory.Read(svc.dir, func(s *directory.State) (Session, error) { return svc.afterPassword(s, user) })
}

func (svc *Service) newStep(s *directory.State, user, secret string) Session {
	t := svc.cfg.Signer.Issue(s, user, stepTTL)
	t.Secret = secret
	return Session{Step: &Step{Ticket: svc.cfg.Signer.Sign(ticket.ForStep, t), Name: s.UserName(user), Secret: secret}}
}

// FinishLogin takes the code for a [Step]. If that sets up the second factor, it returns the recovery codes.
// With an error, the session has the step again if another code may follow.
func (svc *Service) FinishLogin(
	ctx context.Context, client Client, step, code string,
) (session Session, recovery []string, err error) {
	s, err := svc.dir.Current()
	if err != nil {
		return session, nil, err
	}
	t, signed := ticket.Parse(ticket.ForStep, step)
	if !signed || !ticket.Valid(s, t, svc.cfg.Clock()) || !honorsPassword(s, t) {
		return session, nil, errBadStep
	}
	f := s.Factor(t.User)
	if t.Secret != "" {
		f = directory.SecondFactor{Secret: t.Secret}
	}
	if err := svc.checkCode(ctx, s, client, t.User, f, code); err != nil {
		return Session{Step: &Step{Ticket: step, Name: s.UserName(t.User), Secret: t.Secret}}, nil, err
	}
	if t.Secret != "" {
		return svc.enroll(ctx, s, t.User, t.Secret)
	}
	session, err = svc.sessionIn(s, t.User, byPassword)
	return session, nil, err
}

// enroll stores a second factor, which ends the user's other logins by password.
func (svc *Service) enroll(
	ctx context.Context, before *directory.State, user, secret string,
) (session Session, recovery []string, err error) {
	recovery, hashes := NewRecoveryCodes()
	err = svc.changeAuthenticated(before, user, func(s *directory.State) (err error) {
		f := directory.SecondFactor{Stamp: directory.NewID(), Secret: secret, Recovery: hashes}
		if err := s.UpdateFactor(ctx, user, f, audit.Note(s.Identity(user), "set up a second factor")); err != nil {
			return err
		}
		session, err = svc.newSession(user, byPassword)
		return err
	})
	if err != nil {
		return Session{}, nil, err
	}
	return session, recovery, nil
}

// checkCode uses up a code of the app, or a recovery code.
func (svc *Service) checkCode(ctx context.Context, s *directory.State, client Client, user string, f directory.SecondFactor, code string) error {
	if f.Void {
		return errVoidFactor
	}
	now := svc.cfg.Clock()
	refund, err := svc.attempts.codes.Begin(now, user)
	if err != nil {
		svc.noteLock(s, client, user, errCodesLocked)
		return errCodesLocked
	}
	id, byApp := MatchApp(f.Secret, code, now)
	right := byApp
	if !byApp {
		id, right = MatchRecovery(f.Recovery, code)
	}
	if !right {
		svc.noteFailure(s, client, user, i18n.Phrase("wrong code"))
		return errBadCode
	}
	unused := !s.IsRemoved(id) && svc.cfg.Journals.Spend(ctx, id)
	if !unused {
		svc.noteFailure(s, client, user, i18n.Phrase("used code"))
		return errSpentCode
	}
	refund()
	if byApp {
		return nil
	}
	return svc.dir.Revoke(ctx, id, audit.Note(s.Identity(user), "used a recovery code"))
}

// BeginEnrollment returns the step with which a user who is logged in sets up a second factor.
func (svc *Service) BeginEnrollment(ctx context.Context, user string, client Client, plain string) (Session, error) {
	s, err := svc.dir.Current()
	switch {
	case err != nil:
		return Session{}, err
	case s.Factor(user).Enrolled():
		return Session{}, api.Refuse(http.StatusConflict, "exists", "remove it first", "you have a second factor")
	}
	if err := svc.reauthenticate(ctx, s, client, user, plain); err != nil {
		return Session{}, err
	}
	err = svc.dir.Change(func(now *directory.State) error { return svc.dir.Guard(ctx, now) })
	if err != nil {
		return Session{}, err
	}
	return svc.newStep(s, user, NewAppSecret()), nil
}

// RenewRecoveryCodes replaces the recovery codes of a user who shows both factors.
func (svc *Service) RenewRecoveryCodes(ctx context.Context, user string, client Client, plain, code string) ([]string, error) {
	recovery, hashes := NewRecoveryCodes()
	err := svc.changeWithBothFactors(ctx, user, client, plain, code, func(s *directory.State) error {
		f := s.Factor(user)
		f.Recovery = hashes
		return s.UpdateFactor(ctx, user, f, audit.Note(s.Identity(user), "made new recovery codes"))
	})
	if err != nil {
		return nil, err
	}
	return recovery, nil
}

// RemoveFactor ends the second factor and the logins of a user who shows both factors. It returns a new login, or
// the step to set up another factor.
func (svc *Service) RemoveFactor(
	ctx context.Context, user string, client Client, plain, code string,
) (session Session, err error) {
	err = svc.changeWithBothFactors(ctx, user, client, plain, code, func(s *directory.State) (err error) {
		why := audit.Note(s.Identity(user), "removed their second factor")
		if err := s.UpdateFactor(ctx, user, directory.SecondFactor{Stamp: directory.NewID()}, why); err != nil {
			return err
		}
		session, err = svc.AfterNewCredentials(user)
		return err
	})
	return session, err
}

func (svc *Service) changeWithBothFactors(
	ctx context.Context, user string, client Client, plain, code string, fn func(*directory.State) error,
) error {
	s, err := svc.dir.Current()
	if err != nil {
		return err
	}
	if !s.Factor(user).Enrolled() {
		return errNoFactor
	}
	if err := svc.reauthenticate(ctx, s, client, user, plain); err != nil {
		return err
	}
	if err := svc.checkCode(ctx, s, client, user, s.Factor(user), code); err != nil {
		return err
	}
	return svc.changeAuthenticated(s, user, fn)
}

// ResetFactor ends the second factor of a user who has lost it, and the user's logins by password and tokens.
func (svc *Service) ResetFactor(ctx context.Context, by authz.Identity, name string) error {
	return svc.dir.Change(func(s *directory.State) error {
		id, err := s.FindUser(name)
		if err != nil {
			return err
		}
		if !s.Factor(id).Enrolled() {
			return errNothingToReset
		}
		if err := svc.dir.RevokeTokens(ctx, s, by, id); err != nil {
			return err
		}
		return s.UpdateFactor(ctx, id, directory.SecondFactor{Stamp: directory.NewID()}, audit.Note(by, "reset the second factor of %s", s.UserName(id)))
	})
}

// Credentials is what the page of an account must know beside [api.User].
type Credentials struct {
	Password      bool // the user has one, and the wiki takes it
	RecoveryCodes int  // that are unused
}

// CredentialsOf describes how a user logs in, by ID.
func (svc *Service) CredentialsOf(user string) (Credentials, error) {
	return directory.Read(svc.dir, func(s *directory.State) (Credentials, error) {
		c := Credentials{Password: hasPassword(s, user)}
		for _, hash := range s.Factor(user).Recovery {
			if !s.IsRemoved(hash) {
				c.RecoveryCodes++
			}
		}
		return c, nil
	})
}

package invitations

import (
	"cmp"
	"context"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// Invited returns whom a link is for, or "" if it is for the first admin.
func (svc *Service) Invited(code string) (name string, err error) {
	return directory.Read(svc.dir, func(s *directory.State) (string, error) {
		t, err := svc.cfg.Links.Check(s, code)
		return s.UserName(t.User), err
	})
}

// SignUp is what a person enters after opening a link.
type SignUp struct {
	Password    string
	DisplayName *string // nil leaves it as it is
	// Name and Open count only for the first admin. Open admits everybody, unless "/" has a rule or the wiki had users.
	Name string
	Open bool
}

func (form SignUp) firstAdmin() api.UserRequest {
	return api.UserRequest{Name: form.Name, Role: api.RoleAdmin, DisplayName: form.DisplayName}
}

// Redeem uses up a link and logs its user in, but not past a second factor.
func (svc *Service) Redeem(ctx context.Context, code string, form SignUp) (session logins.Session, err error) {
	invited, err := svc.Invited(code)
	if err != nil {
		return session, err
	}
	by := authz.Identity{Name: cmp.Or(invited, form.Name)}
	p, err := svc.cfg.Hasher.Chosen(ctx, by.Name, form.Password)
	if err != nil {
		return session, err
	}
	err = svc.dir.Change(func(s *directory.State) error {
		t, err := svc.cfg.Links.Check(s, code)
		if err != nil {
			return err
		}
		switch {
		case s.Settings.NoPasswords:
			err = logins.ErrNoPasswords
		case t.First:
			err = svc.foundWiki(ctx, s, t.User, form, p)
		default:
			err = svc.finishSignUp(ctx, s, t.User, form, p)
		}
		if err != nil {
			return err
		}
		session, err = svc.cfg.Logins.AfterNewCredentials(t.User)
		return err
	})
	return session, err
}

func (svc *Service) finishSignUp(ctx context.Context, s *directory.State, id string, form SignUp, p directory.Password) error {
	err := svc.cfg.Accounts.SetDisplayName(ctx, s, id, form.DisplayName) // first, since the password uses up the link
	if err != nil {
		return err
	}
	by := authz.Identity{Name: s.UserName(id)}
	if isReset := s.Password(id).Hash != ""; isReset {
		if err := svc.dir.RevokeTokens(ctx, s, by, id); err != nil {
			return err
		}
	}
	return svc.dir.PutPassword(ctx, id, p, audit.Note(by, "chose a password through a link"))
}

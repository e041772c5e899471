package access

import (
	"cmp"
	"context"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// Invited returns whom a link is for, or "" if it is for the first admin.
func (d *Directory) Invited(code string) (name string, err error) {
	return read(d, func(s *state) (string, error) {
		t, err := d.link(s, code)
		return s.userName(t.User), err
	})
}

// SignUp is what a person enters after opening a link.
type SignUp struct {
	Password    string
	DisplayName *string // nil leaves it as it is
	// Name and Close count only for the first admin. Close admits only users, unless "/" has a rule.
	Name  string
	Close bool
}

func (form SignUp) firstAdmin() api.UserRequest {
	return api.UserRequest{Name: form.Name, Role: api.RoleAdmin, DisplayName: form.DisplayName}
}

// Redeem uses up a link and logs its user in, but not past a second factor.
func (d *Directory) Redeem(ctx context.Context, code string, form SignUp) (session Session, err error) {
	invited, err := d.Invited(code)
	if err != nil {
		return session, err
	}
	by := route.Identity{Name: cmp.Or(invited, form.Name)}
	p, err := d.hasher.newPassword(ctx, by.Name, form.Password)
	if err != nil {
		return session, err
	}
	err = d.change(func(s *state) error {
		t, err := d.link(s, code)
		if err != nil {
			return err
		}
		switch {
		case s.settings.NoPasswords:
			err = errNoPasswords
		case t.First:
			err = d.foundWiki(ctx, s, t.User, form, p)
		default:
			err = d.finishSignUp(ctx, s, t.User, form, p)
		}
		if err != nil {
			return err
		}
		session, err = d.afterNewCredentials(t.User)
		return err
	})
	return session, err
}

func (d *Directory) finishSignUp(ctx context.Context, s *state, id string, form SignUp, p password) error {
	by := route.Identity{Name: s.userName(id)}
	profile, err := s.editedProfile(id, s.users[id].Name, api.UserRequest{DisplayName: form.DisplayName})
	if err != nil {
		return err
	}
	if err := d.saveProfile(ctx, by, id, by.Name, profile); err != nil { // first, since the password uses up the link
		return err
	}
	return d.passwords.PutNoted(ctx, id, p, note(by, "chose a password through a link"))
}

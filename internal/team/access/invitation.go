package access

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
)

// Invite returns the code of a link with which a person chooses a password, once. Earlier links of that user end.
func (d *Directory) Invite(ctx context.Context, by route.Identity, request api.InvitationRequest) (code string, expires time.Time, err error) {
	ttl, err := parseTTL(request.TTL)
	if err != nil {
		return "", expires, err
	}
	if ttl > maxLinkTTL {
		return "", expires, route.BadRequest("ttl", "a link is valid for at most %.0fh", maxLinkTTL.Hours())
	}
	ttl = cmp.Or(ttl, linkTTL)
	var t ticket
	err = d.change(func(s *state) error {
		user, why := newID(), record.Note{}
		switch {
		case request.Name == "" && (s.hasAdmin() || request.Role != "" && request.Role != api.RoleAdmin):
			return route.BadRequest("name", "it is missing; only the wiki's first admin is invited without one")
		case request.DisplayName != "" && (request.Name == "" || request.Role == ""):
			return route.BadRequest("display_name", "only a new user with a name and a role is invited with one")
		case request.Name == "":
		case request.Role != "":
			invited := api.UserRequest{Name: request.Name, Role: request.Role, DisplayName: &request.DisplayName}
			err = d.addUser(ctx, s, by, user, invited, password{})
		default:
			user, err = s.userNames.find("user", request.Name)
			why = note(by, "made a password link for %s", s.userName(user))
		}
		if err != nil {
			return err
		}
		t = d.ticketOf(s, user, ttl)
		t.Issuer, t.First, t.Role = by.User, request.Name == "", cmp.Or(request.Role, s.users[user].Role)
		t.Maker = s.standings[by.User].Stamp
		if t.First { // a wiki without accounts stays without records
			return nil
		}
		return d.replaceLinks(ctx, t, why)
	})
	if err != nil {
		return "", expires, err
	}
	return d.sign(forLink, t), unixTime(t.Expires), nil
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

// parseTTL returns 0 for the empty text.
func parseTTL(text string) (time.Duration, error) {
	ttl, err := time.ParseDuration(text)
	if text != "" && (err != nil || ttl <= 0) {
		return 0, route.BadRequest("ttl", "%.40q is no duration above 0, such as 720h", text)
	}
	return ttl, nil
}

package access

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/route"
)

// Session is the value of a [Cookie].
type Session struct {
	Value   string
	Expires time.Time
}

func (d *Directory) newSession(user, stamp string, ttl time.Duration) Session {
	expires := d.cfg.Clock().Add(ttl)
	return Session{d.sign(forSession, ticket{User: user, Stamp: stamp, Session: newID(), Expires: expires.Unix()}), expires}
}

// session returns the valid login of a request, or the zero ticket.
func (d *Directory) session(s *state, r *http.Request) ticket {
	cookie, err := r.Cookie(Cookie)
	if err != nil {
		return ticket{}
	}
	t, known := d.sessions.Get(cookie.Value)
	signed := known
	if !known {
		t, signed = parseTicket(forSession, cookie.Value)
	}
	if !signed || !s.honors(t, d.cfg.Clock()) {
		return ticket{}
	}
	if !known {
		d.sessions.Put(strings.Clone(cookie.Value), t, 1)
	}
	return t
}

// Login checks a password. client is the IP address that failures count against.
func (d *Directory) Login(ctx context.Context, client, name, plain string) (Session, error) {
	return read(d, func(s *state) (Session, error) {
		id, err := d.authenticate(ctx, s, client, name, plain)
		if err != nil {
			return Session{}, err
		}
		d.cfg.Logger.Info("login", "user", s.userName(id), "client", client)
		return d.newSession(id, s.passwords[id].Stamp, passwordSession), nil
	})
}

// authenticate returns the only user who has both the name and the password.
func (d *Directory) authenticate(ctx context.Context, s *state, client, name, plain string) (user string, err error) {
	if len(s.awaited) > 0 {
		return "", errAwaiting
	}
	refund, err := d.attempts.begin(d.cfg.Clock(), client, name)
	if err != nil {
		return "", err
	}
	candidates := s.userNames.matching(name)
	if len(candidates) == 0 {
		candidates = []string{""} // the time must not show that the name is unknown
	}
	for _, id := range candidates {
		switch right, err := d.hasher.verify(ctx, plain, s.passwords[id]); {
		case err != nil:
			return "", err
		case right && user != "":
			return s.userNames.find("user", name) // fails, and lists the choices
		case right:
			user = id
		}
	}
	if user == "" {
		d.cfg.Logger.Warn("failed login", "client", client)
		return "", refuse(http.StatusForbidden, "bad_login", "if you forgot it, ask an admin for a link", "the name or the password is wrong")
	}
	refund()
	return user, nil
}

// Logout ends the login of a request on all nodes.
func (d *Directory) Logout(r *http.Request) error {
	return d.change(func(s *state) error {
		t := d.session(s, r)
		if t.Session == "" {
			return nil
		}
		return d.removals.PutNoted(r.Context(), t.Session, removal{}, note(route.Identity{Name: s.userName(t.User)}, "logged out"))
	})
}

// ChangePassword ends all logins of a user who knows the old password, and returns a new one.
func (d *Directory) ChangePassword(ctx context.Context, by route.Identity, client, old, plain string) (Session, error) {
	before, err := read(d, func(s *state) (password, error) {
		_, err := d.authenticate(ctx, s, client, s.users[by.User].Name+"~"+by.User, old)
		return s.passwords[by.User], err
	})
	if err != nil {
		return Session{}, err
	}
	p, err := d.hasher.newPassword(ctx, by.Name, plain)
	if err != nil {
		return Session{}, err
	}
	return d.newSession(by.User, p.Stamp, passwordSession), d.change(func(s *state) error {
		if s.passwords[by.User] != before {
			return refuse(http.StatusConflict, "changed", "log in again", "the password was changed meanwhile")
		}
		return d.passwords.PutNoted(ctx, by.User, p, note(by, "changed their password"))
	})
}

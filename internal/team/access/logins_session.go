package access

import (
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/route"
)

// Cookie is the name of the cookie that holds a login.
const Cookie = "erwik_session"

// ActivityCookie is the name of the cookie that says when a login was last used. The login itself is never signed
// again, so a ban of its node still ends it.
const ActivityCookie = "erwik_active"

// Session is the result of a login. Pass a complete one to [Directory.NoteLogin].
type Session struct {
	Value   string // of the [Cookie]
	Expires time.Time
	// Device is the value of the [DeviceCookie], after a login by password.
	Device string
	// Step is set, and nothing else, while the login needs a second factor.
	Step *Step

	ticket ticket
}

// The methods of logins.
const byPassword, byProvider = "password", "oidc"

// newSession logs in a user who has been authenticated by a method. It sees what the caller has just written.
func (d *Directory) newSession(user, method string) (Session, error) {
	s, err := d.current()
	if err != nil {
		return Session{}, err
	}
	return d.sessionIn(s, user, method)
}

// sessionIn is newSession for the state in which the user was authenticated.
func (d *Directory) sessionIn(s *state, user, method string) (Session, error) {
	if s.standings[user].Suspended {
		return Session{}, errSuspended
	}
	ttl := s.settings.lifetime()
	if method == byProvider {
		ttl = min(ttl, providerSession)
	}
	t := d.ticketOf(s, user, ttl)
	t.Method = method
	session := Session{Value: d.sign(forSession, t), Expires: time.Unix(t.Expires, 0), ticket: t}
	if method == byPassword {
		session.Device = d.sign(forDevice, d.ticketOf(s, user, DeviceTTL))
	}
	return session, nil
}

// completed fills in what the login of an older release does not say.
func (s *state) completed(t ticket) ticket {
	if t.Method != "" {
		return t
	}
	t.Method, t.Issued = byPassword, t.Expires-int64(passwordSession.Seconds())
	if s.passwords[t.User].Hash == "" {
		t.Method, t.Issued = byProvider, t.Expires-int64(providerSession.Seconds())
	}
	return t
}

// honorsLogin is [state.honors] with the present settings, which also hold for earlier logins.
func (s *state) honorsLogin(t ticket, now time.Time) bool {
	switch {
	case !s.honors(t, now), !now.Before(s.endOf(t)):
		return false
	case t.Method == byProvider:
		return !s.lapsed[t.User] // so that the next login renews the groups
	}
	return s.honorsPassword(t) && !s.lacksFactor(t.User)
}

// honorsPassword reports whether passwords count, and the user's second factor is still that of the ticket.
func (s *state) honorsPassword(t ticket) bool {
	return !s.settings.NoPasswords && s.factors[t.User].Stamp == t.Factor
}

// endOf returns when a login ends at the latest.
func (s *state) endOf(t ticket) time.Time {
	return time.Unix(min(t.Expires, t.Issued+int64(s.settings.lifetime().Seconds())), 0)
}

// session returns the valid login of a request, or the zero ticket.
func (d *Directory) session(s *state, r *http.Request) ticket {
	t, signed := cookieTicket(r, Cookie, forSession, d.sessions)
	if !signed {
		return ticket{}
	}
	t = s.completed(t)
	now := d.cfg.Clock()
	if !s.honorsLogin(t, now) || s.settings.Idle > 0 && now.Sub(d.lastUse(s, r, t)) >= s.settings.Idle {
		return ticket{}
	}
	return t
}

// cookieTicket checks only the signature of a cookie, and remembers the result.
func cookieTicket(r *http.Request, name, purpose string, verified *lru.Cache[string, ticket]) (t ticket, signed bool) {
	cookie, err := r.Cookie(name)
	if err != nil {
		return t, false
	}
	t, signed = verified.Get(cookie.Value)
	if signed {
		return t, true
	}
	t, signed = parseTicket(purpose, cookie.Value)
	if signed {
		verified.Put(strings.Clone(cookie.Value), t, 1)
	}
	return t, signed
}

// lastUse returns when a login was last used, as far as its request proves that.
func (d *Directory) lastUse(s *state, r *http.Request, login ticket) time.Time {
	use, signed := cookieTicket(r, ActivityCookie, forActivity, d.uses)
	if !signed || use.Session != login.Session || !s.honors(use, d.cfg.Clock()) {
		return time.Unix(login.Issued, 0)
	}
	return time.Unix(use.Issued, 0)
}

// Touch returns a new value of the [ActivityCookie] for a request that a person has made, if one is due.
// It writes nothing.
func (d *Directory) Touch(r *http.Request) (value string, expires time.Time) {
	s := d.folded.Load()
	if s == nil || s.settings.Idle == 0 { // a state that has just become outdated will do
		return "", expires
	}
	t, now := d.session(s, r), d.cfg.Clock()
	if t.Session == "" || now.Sub(d.lastUse(s, r, t)) < min(s.settings.Idle/10, touchEvery) {
		return "", expires
	}
	t.Node, t.Issued = d.cfg.Store.Node(), now.Unix()
	return d.sign(forActivity, t), time.Unix(t.Expires, 0)
}

// Ended reports whether a request has the cookie of a login that this node does not honor, and when that expires.
func (d *Directory) Ended(r *http.Request) (expires time.Time, ended bool) {
	t, signed := cookieTicket(r, Cookie, forSession, d.sessions)
	if !signed {
		return expires, false
	}
	s, err := d.current()
	return time.Unix(t.Expires, 0), err == nil && d.session(s, r).Session == ""
}

// EndReplaced ends the login of a request whose browser gets the next one. The audit log lists that only if the
// user changes.
func (d *Directory) EndReplaced(r *http.Request, next Session) error {
	return d.change(func(s *state) error {
		t := d.session(s, r)
		if t.Session == "" {
			return nil
		}
		why := note(route.Identity{Name: s.userName(next.ticket.User)},
			"logged in, which ended the login of %s in that browser", s.userName(t.User))
		if t.User == next.ticket.User {
			why.Message = ""
		}
		return d.removals.PutNoted(r.Context(), t.Session, removal{}, why)
	})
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

package logins

import (
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
)

// Cookie is the name of the cookie that holds a login.
const Cookie = "erwik_session"

// ActivityCookie is the name of the cookie that says when a login was last used. The login itself is never signed
// again, so a ban of its node still ends it.
const ActivityCookie = "erwik_active"

// Session is the result of a login. Pass a complete one to [Service.NoteLogin].
type Session struct {
	Value   string // of the [Cookie]
	Expires time.Time
	// Device is the value of the [DeviceCookie], after a login by password.
	Device string
	// Step is set, and nothing else, while the login needs a second factor.
	Step *Step

	ticket ticket.Ticket
}

// The methods of logins.
const byPassword, byProvider = "password", "oidc"

// newSession logs in a user who has been authenticated by a method. It sees what the caller has just written.
func (svc *Service) newSession(user, method string) (Session, error) {
	s, err := svc.dir.Current()
	if err != nil {
		return Session{}, err
	}
	return svc.sessionIn(s, user, method)
}

// sessionIn is newSession for the state in which the user was authenticated.
func (svc *Service) sessionIn(s *directory.State, user, method string) (Session, error) {
	if s.Standing(user).Suspended {
		return Session{}, directory.ErrSuspended
	}
	ttl := s.Settings.LoginLifetime()
	if method == byProvider {
		ttl = min(ttl, providerSession)
	}
	t := svc.cfg.Signer.Issue(s, user, ttl)
	t.Method = method
	session := Session{Value: svc.cfg.Signer.Sign(ticket.ForSession, t), Expires: time.Unix(t.Expires, 0), ticket: t}
	if method == byPassword {
		session.Device = svc.cfg.Signer.Sign(ticket.ForDevice, svc.cfg.Signer.Issue(s, user, DeviceTTL))
	}
	return session, nil
}

// completed fills in what an old login does not say.
func completed(s *directory.State, t ticket.Ticket) ticket.Ticket {
	if t.Method != "" {
		return t
	}
	t.Method, t.Issued = byPassword, t.Expires-int64(directory.DefaultLifetime.Seconds())
	if s.Password(t.User).Hash == "" {
		t.Method, t.Issued = byProvider, t.Expires-int64(providerSession.Seconds())
	}
	return t
}

// honorsLogin is [ticket.Valid] with the present settings, which also hold for earlier logins.
func honorsLogin(s *directory.State, t ticket.Ticket, now time.Time) bool {
	switch {
	case !ticket.Valid(s, t, now), !now.Before(endOf(s, t)):
		return false
	case t.Method == byProvider:
		return !s.ClaimsExpired(t.User) // so that the next login renews the groups
	}
	return honorsPassword(s, t) && !lacksFactor(s, t.User)
}

// honorsPassword reports whether passwords count, and the user's second factor is still that of the ticket.
func honorsPassword(s *directory.State, t ticket.Ticket) bool {
	return !s.Settings.NoPasswords && s.Factor(t.User).Stamp == t.Factor
}

// endOf returns when a login ends at the latest.
func endOf(s *directory.State, t ticket.Ticket) time.Time {
	return time.Unix(min(t.Expires, t.Issued+int64(s.Settings.LoginLifetime().Seconds())), 0)
}

// UserOf returns the ID of the user whose valid login a request has, or "". It is cheap enough for each request.
func (svc *Service) UserOf(s *directory.State, r *http.Request) string { return svc.session(s, r).User }

// site is where a session counts: at the wiki, or at one host name of an app.
type site struct {
	cookie   string
	purpose  ticket.Purpose
	host     string // empty for the wiki
	verified *lru.Cache[string, ticket.Ticket]
}

func (svc *Service) wikiSite() site {
	return site{cookie: Cookie, purpose: ticket.ForSession, verified: svc.sessions}
}

// session returns the valid login of a request, or the zero ticket.
func (svc *Service) session(s *directory.State, r *http.Request) ticket.Ticket {
	return svc.sessionAt(s, r, svc.wikiSite())
}

// sessionAt is session for any site. Of the logins of several users, none counts.
func (svc *Service) sessionAt(s *directory.State, r *http.Request, at site) (found ticket.Ticket) {
	for _, cookie := range candidates(r, at.cookie) {
		t := svc.sessionOf(s, r, at, cookie)
		switch {
		case found.User == "":
			found = t
		case t.User != "" && t.User != found.User:
			return ticket.Ticket{}
		}
	}
	return found
}

// sessionOf is sessionAt for one cookie.
func (svc *Service) sessionOf(s *directory.State, r *http.Request, at site, cookie *http.Cookie) ticket.Ticket {
	t, signed := cookieTicket(cookie, at.purpose, at.verified)
	if !signed || t.Host != at.host {
		return ticket.Ticket{}
	}
	t = completed(s, t)
	now := svc.cfg.Clock()
	if !honorsLogin(s, t, now) || s.Settings.Idle > 0 && now.Sub(svc.lastUse(s, r, t)) >= s.Settings.Idle {
		return ticket.Ticket{}
	}
	return t
}

// cookieTicket checks only the signature of a cookie, and remembers the result.
func cookieTicket(cookie *http.Cookie, purpose ticket.Purpose, verified *lru.Cache[string, ticket.Ticket]) (t ticket.Ticket, signed bool) {
	t, signed = verified.Get(cookie.Value)
	if signed {
		return t, true
	}
	t, signed = ticket.Parse(purpose, cookie.Value)
	if signed {
		verified.Put(strings.Clone(cookie.Value), t, 1)
	}
	return t, signed
}

// lastUse returns when a login was last used, as far as its request proves that.
func (svc *Service) lastUse(s *directory.State, r *http.Request, login ticket.Ticket) time.Time {
	for _, cookie := range candidates(r, ActivityCookie) {
		use, signed := cookieTicket(cookie, ticket.ForActivity, svc.uses)
		if signed && use.Session == login.Session && ticket.Valid(s, use, svc.cfg.Clock()) {
			return time.Unix(use.Issued, 0)
		}
	}
	return time.Unix(login.Issued, 0)
}

// Touch returns a new value of the [ActivityCookie] for a request that a person has made, if one is due.
// It writes nothing.
func (svc *Service) Touch(r *http.Request) (value string, expires time.Time) {
	return svc.touchAt(r, svc.wikiSite())
}

func (svc *Service) touchAt(r *http.Request, at site) (value string, expires time.Time) {
	s := svc.dir.Latest()
	if s == nil || s.Settings.Idle == 0 { // a state that has just become outdated will do
		return "", expires
	}
	t, now := svc.sessionAt(s, r, at), svc.cfg.Clock()
	if t.Session == "" || now.Sub(svc.lastUse(s, r, t)) < min(s.Settings.Idle/10, touchEvery) {
		return "", expires
	}
	return svc.signUse(t), time.Unix(t.Expires, 0)
}

// signUse returns the value of the [ActivityCookie] for a login that is being used now.
func (svc *Service) signUse(login ticket.Ticket) string {
	return svc.cfg.Signer.Sign(ticket.ForActivity, svc.cfg.Signer.Renew(login))
}

// Ended reports whether a request has the cookie of a login that this node does not honor, and when that expires.
func (svc *Service) Ended(r *http.Request) (expires time.Time, ended bool) {
	for _, cookie := range candidates(r, Cookie) {
		if t, signed := cookieTicket(cookie, ticket.ForSession, svc.sessions); signed {
			s, err := svc.dir.Current()
			return time.Unix(t.Expires, 0), err == nil && svc.session(s, r).Session == ""
		}
	}
	return expires, false
}

// EndReplaced ends the login of a request whose browser gets the next one. The audit log lists that only if the
// user changes.
func (svc *Service) EndReplaced(r *http.Request, next Session) error {
	return svc.dir.Change(func(s *directory.State) error {
		t := svc.session(s, r)
		if t.Session == "" {
			return nil
		}
		why := audit.Note(authz.Identity{Name: s.UserName(next.ticket.User)},
			"logged in, which ended the login of %s in that browser", s.UserName(t.User))
		if t.User == next.ticket.User {
			why.Message = i18n.Message{}
		}
		return svc.dir.Revoke(r.Context(), t.Session, why)
	})
}

// Logout ends the login of a request on all nodes.
func (svc *Service) Logout(r *http.Request) error {
	return svc.dir.Change(func(s *directory.State) error {
		t := svc.session(s, r)
		if t.Session == "" {
			return nil
		}
		return svc.dir.Revoke(r.Context(), t.Session, audit.Note(authz.Identity{Name: s.UserName(t.User)}, "logged out"))
	})
}

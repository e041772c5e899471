package access

import (
	"errors"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/route"
)

// Identify implements [route.Authority]. The operator key works whatever the records say. r may be nil
// for a token that came by another protocol.
func (d *Directory) Identify(r *http.Request, c route.Credentials) route.Principal {
	doubt := d.doubts() // before the records are read, because a doubt ends when they arrive
	p := d.identify(r, c)
	anonymous := p.User == "" && !c.EditToken
	switch {
	case c.Operator || p.Refusal != nil:
	case doubt.joining && anonymous:
		return withoutEdits(p)
	case doubt.stuck && p.Accounts && !anonymous:
		return d.asVisitor(p)
	}
	return p
}

// identify returns the caller by the records that are here.
func (d *Directory) identify(r *http.Request, c route.Credentials) route.Principal {
	s, err := d.current()
	open, isToken := c.Principal(), strings.HasPrefix(c.Bearer, route.TokenPrefix) && !c.EditToken
	who := caller{editToken: c.EditToken, unlocked: c.Unlocked, monitor: open.Can(route.Monitor)}
	switch {
	case c.Operator:
		open.Accounts = err != nil || s.accounts
		return open
	case err != nil:
	case !s.accounts && !isToken:
		return open
	case len(s.awaited) > 0:
		err = errAwaiting
	case isToken:
		who, err = s.tokenCaller(c.Bearer, d.cfg.Clock())
	case r == nil:
	case c.ViaProxy && d.cfg.SSO.UserHeader != "" && r.Header.Get(d.cfg.SSO.UserHeader) != "":
		who.claimed = strings.Join(r.Header.Values(d.cfg.SSO.GroupsHeader), ",")
		s, who.user, err = d.proxyUser(r, s)
	default:
		who.user = d.session(s, r).User
	}
	if err == nil && s.standings[who.user].Suspended {
		err = errSuspended
	}
	if err != nil {
		return refused(err, c.Local && !isToken)
	}
	return s.principal(who)
}

// PrincipalOf returns the present rights of a user, by ID. A removed or suspended user has none.
func (d *Directory) PrincipalOf(user string) route.Principal {
	doubt := d.doubts()
	switch s, err := d.current(); {
	case err != nil:
		return refused(err, false)
	case len(s.awaited) > 0:
		return refused(errAwaiting, false)
	case s.users[user].Role == "":
		return refused(errRemoved, false)
	case s.standings[user].Suspended:
		return s.refusedUser(user, errSuspended)
	case doubt.stuck:
		return s.refusedUser(user, errStuck)
	default:
		return s.principal(caller{user: user})
	}
}

// refused returns a principal that may read nothing.
func refused(err error, monitor bool) route.Principal {
	why, known := errors.AsType[*route.Error](err)
	if !known {
		why = refuse(http.StatusServiceUnavailable, "store_failed", "use another node", "%v", err)
	}
	nothing := route.NewScope(map[string]bool{"": false})
	return route.Principal{Accounts: true, Refusal: why, Reads: nothing, Writes: nothing, Grants: route.Grants(0).If(monitor, route.Monitor)}
}

// refusedUser is [refused] with the names and the language of a user.
func (s *state) refusedUser(user string, why error) route.Principal {
	p, usual := refused(why, false), s.principal(caller{user: user})
	p.Name, p.DisplayName, p.Language = usual.Name, usual.DisplayName, usual.Language
	return p
}

// withoutEdits returns a visitor of a node that has not joined yet.
func withoutEdits(p route.Principal) route.Principal {
	p.Grants = p.Grants.Without(route.EditSome, route.Edit)
	p.Writes, p.Refusal = route.NewScope(map[string]bool{"": false}), errJoining
	return p
}

// asVisitor returns what is left of a principal on a stuck node. It may still monitor the node, so that
// the full disk raises its alert.
func (d *Directory) asVisitor(p route.Principal) route.Principal {
	s, err := d.current()
	if err != nil {
		return refused(err, false)
	}
	visitor := s.principal(caller{monitor: p.Can(route.Monitor)})
	visitor.Refusal, visitor.Language = errStuck, p.Language
	return visitor
}

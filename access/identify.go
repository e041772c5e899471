package access

import (
	"errors"
	"net/http"
	"strings"

	"github.com/erwik/erwik/access/accounts"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// Identify implements [authz.Authority]. The operator key works whatever the records say. r may be nil
// for a token that came by another protocol.
func (c *Control) Identify(r *http.Request, creds authz.Credentials) authz.Principal {
	doubts := c.Directory.Doubts() // before the records are read, because a doubt ends when they arrive
	p := c.identify(r, creds)
	anonymous := p.User == "" && !creds.EditToken
	switch {
	case creds.Operator || p.Refusal != nil:
	case doubts.Restored && anonymous:
		return refused(directory.ErrRestored, p.Can(authz.Monitor))
	case doubts.Joining && anonymous:
		return withoutEdits(p)
	case doubts.Stuck && p.Accounts && !anonymous:
		return c.asVisitor(p)
	}
	return p
}

// identify returns the caller by the records that are here.
func (c *Control) identify(r *http.Request, creds authz.Credentials) authz.Principal {
	s, err := c.Directory.Current()
	open := creds.Principal()
	isToken := strings.HasPrefix(creds.Bearer, authz.TokenPrefix) && !creds.EditToken
	who := rules.Caller{EditToken: creds.EditToken, Unlocked: creds.Unlocked, Monitor: open.Can(authz.Monitor)}
	if !creds.ViaProxy && !creds.ViaWebServer { // whatever else it sends, a proxy's request may be anybody's
		who.Locality = creds.Locality
	}
	isAdmitted := c.cfg.Open || creds.EditToken || who.Locality == authz.Local
	switch {
	case creds.Operator:
		open.Accounts = err != nil || s.HasAccounts
		return open
	case err != nil:
	case !s.HasAccounts && !isToken && isAdmitted:
		return open
	case s.Awaiting():
		err = s.WhyAwaiting()
	case isToken:
		who = rules.Caller{}
		who.User, who.Token, err = accounts.CheckToken(s, creds.Bearer, c.cfg.Clock())
	case r == nil:
	case creds.ViaProxy && c.sso.NamesUser(r):
		who.ProxyGroups = c.sso.ProxyGroups(r)
		s, who.User, err = c.sso.ProxyUser(r, s)
	default:
		who.User = c.Logins.UserOf(s, r)
	}
	if err == nil && s.Standing(who.User).Suspended {
		err = directory.ErrSuspended
	}
	if err != nil {
		return refused(err, creds.Locality == authz.Local && !isToken)
	}
	p := c.Rules.Principal(s, who)
	canLogIn := s.UserCount() > 0 || c.cfg.SSO.Enabled()
	p.IsShutOut = !isAdmitted && !canLogIn && s.Rule("").Removed()
	return p
}

// PrincipalOf returns the present rights of a user, by ID. A removed or suspended user has none.
func (c *Control) PrincipalOf(user string) authz.Principal {
	doubts := c.Directory.Doubts()
	s, err := c.Directory.Current()
	switch {
	case err != nil:
		return refused(err, false)
	case s.Awaiting():
		return refused(s.WhyAwaiting(), false)
	case !s.HasUser(user):
		return refused(directory.ErrRemoved, false)
	case s.Standing(user).Suspended:
		return c.refusedUser(s, user, directory.ErrSuspended)
	case doubts.Stuck:
		return c.refusedUser(s, user, directory.ErrStuck)
	}
	return c.Rules.Principal(s, rules.Caller{User: user})
}

// refused returns a principal that may read nothing.
func refused(err error, monitor bool) authz.Principal {
	nothing := authz.NewScope(map[string]bool{"": false})
	return authz.Principal{
		Accounts: true, Refusal: refusalOf(err), Reads: nothing, Writes: nothing, Grants: authz.Grants(0).If(monitor, authz.Monitor),
	}
}

// refusalOf takes an error that is no refusal for a failure of the store.
func refusalOf(err error) *api.Error {
	why, known := errors.AsType[*api.Error](err)
	if known {
		return why
	}
	return &api.Error{Status: http.StatusServiceUnavailable, Code: "store_failed", Detail: i18n.Format("%v", err), Next: i18n.Phrase("use another node")}
}

// refusedUser is [refused] with the names and the language of a user.
func (c *Control) refusedUser(s *directory.State, user string, why error) authz.Principal {
	usual := c.Rules.Principal(s, rules.Caller{User: user})
	p := refused(why, false)
	p.Name, p.DisplayName, p.Language = usual.Name, usual.DisplayName, usual.Language
	return p
}

// withoutEdits returns a visitor of a node that has not joined yet.
func withoutEdits(p authz.Principal) authz.Principal {
	p.Grants = p.Grants.Without(authz.EditSome, authz.Edit)
	p.Writes, p.Refusal = authz.NewScope(map[string]bool{"": false}), refusalOf(directory.ErrJoining)
	if p.IsShutOut { // its wiki may well have accounts
		p.IsShutOut, p.Refusal = false, refusalOf(directory.ErrNotJoined)
	}
	return p
}

// asVisitor returns what is left of a principal on a stuck node. It may still monitor the node, so that
// the full disk raises its alert.
func (c *Control) asVisitor(p authz.Principal) authz.Principal {
	s, err := c.Directory.Current()
	if err != nil {
		return refused(err, false)
	}
	visitor := c.Rules.Principal(s, rules.Caller{Monitor: p.Can(authz.Monitor)})
	visitor.Refusal, visitor.Language = refusalOf(directory.ErrStuck), p.Language
	return visitor
}

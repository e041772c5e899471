package access

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// Cookie is the name of the cookie that holds a login.
const Cookie = "erwik_session"

// caller is all that rights depend on, besides the records.
type caller struct {
	user, token string
	claimed     string // groups by a proxy, with commas
	editToken   bool
	unlocked    bool
	monitor     bool
}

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

var (
	errAwaiting = refuse(http.StatusServiceUnavailable, "joining", "try again in a moment, or use another node",
		"this node is still copying the access rules")
	errToken = refuse(http.StatusUnauthorized, "bad_token", "create another one: erwik user token NAME",
		"the token is unknown to this node, expired or revoked")
	errRemoved = refuse(http.StatusForbidden, "removed", "ask an admin", "this account was removed")
)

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

func (s *state) principal(who caller) route.Principal {
	p, found := s.principals.Get(who)
	if !found {
		p = s.decide(who, s.governing)
		s.principals.Put(who, p, 1+len(s.governing)/100)
	}
	return p
}

// decide is the only place where rules become rights. Writing needs the right to read as well.
func (s *state) decide(who caller, rules map[string]rule) route.Principal {
	p, role, is := route.Principal{Accounts: true}, api.RoleReader, []string{everyone}
	switch {
	case who.user != "":
		p.Identity, role = route.Identity{User: who.user, Name: s.userName(who.user), Token: who.token}, s.users[who.user].Role
		p.DisplayName = s.displayNames[who.user]
		p.Language, _ = i18n.Parse(s.languages[who.user].Tag) // a later release may know more
		is = append(s.groupsOf(who.user, proxyGroups(who.claimed)), everyone, users, who.user)
	case who.editToken:
		role, is = api.RoleEditor, append(is, users)
	case who.unlocked:
		role = api.RoleEditor
	}
	reads, writes := map[string]bool{}, map[string]bool{}
	if role != api.RoleAdmin {
		for folder, r := range rules {
			reads[folder] = r.Read.metBy(is)
			writes[folder] = reads[folder] && r.Write.metBy(is)
		}
	}
	if who.token != "" {
		role = narrowerRole(role, s.tokens[who.token].Role)
	}
	if t := s.tokens[who.token]; t.Limited() {
		p.Limits = &route.Limits{Subjects: t.Subjects, Buckets: t.Buckets}
	}
	edits := role == api.RoleEditor || role == api.RoleAdmin
	if !edits {
		writes = map[string]bool{"": false}
	}
	p.Reads, p.Writes = route.NewScope(reads), route.NewScope(writes)
	p.Grants = p.Grants.If(!p.Reads.Empty(), route.ReadSome).If(p.Reads.Has(""), route.Read).If(p.Reads == nil, route.ReadAll).
		If(!p.Writes.Empty(), route.EditSome).If(p.Writes.Has("") || edits && slices.Contains(is, users) && p.Reads.Has(""), route.Edit).
		If(who.user != "", route.Account).If(who.monitor || who.token != "", route.Monitor).
		If(role == api.RoleAdmin, route.Admin, route.Monitor)
	return p
}

func (c condition) metBy(is []string) bool {
	for _, list := range c {
		if !slices.ContainsFunc(list, func(entry string) bool { return slices.Contains(is, entry) }) {
			return false
		}
	}
	return true
}

// Audience implements [route.Authority].
func (d *Directory) Audience(name string) string {
	s, err := d.current()
	if err != nil || len(s.awaited) > 0 {
		return "unknown " + name
	}
	if _, r := s.ruleOf(name); !r.Read.metBy([]string{everyone}) {
		return fmt.Sprint(r.Read)
	}
	return ""
}

// Strip implements [route.Authority].
func (d *Directory) Strip(header http.Header) {
	header.Del(d.cfg.SSO.UserHeader)
	header.Del(d.cfg.SSO.GroupsHeader)
	header.Del(d.cfg.SSO.NameHeader)
}

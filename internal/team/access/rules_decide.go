package access

import (
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// caller is all that rights depend on, besides the records.
type caller struct {
	user, token string
	claimed     string // groups by a proxy, with commas
	editToken   bool
	unlocked    bool
	monitor     bool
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

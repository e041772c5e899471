package rules

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// Caller is all that rights depend on, besides the records. The zero value is a visitor.
type Caller struct {
	User, Token string // IDs
	ProxyGroups string // that a proxy has named for this request; see [directory.SplitProxyGroups]
	EditToken   bool   // the caller has the node's shared token
	Unlocked    bool   // the node has none, so visitors may edit
	Monitor     bool   // the caller may read the metrics, whatever the records say
	// Locality counts only for a visitor, and only while "/" has no rule.
	Locality authz.Locality
}

// Principal returns the rights of a caller who has been authenticated in a state. It is cheap enough for each request.
func (svc *Service) Principal(s *directory.State, who Caller) authz.Principal {
	return svc.policyOf(s).principal(who)
}

func (s policy) principal(who Caller) authz.Principal {
	p, found := s.principals.Get(who)
	if !found {
		p = s.admit(who)
		s.principals.Put(who, p, 1+s.RuleCount()/100)
	}
	return p
}

// admit returns the rights of a caller at this node. The default rule does not bind a visitor at the node's machine,
// nor one that is inside as far as it uses services.
func (s policy) admit(who Caller) authz.Principal {
	isVisitor := who.User == "" && !who.EditToken
	if !isVisitor {
		return s.decide(who, s.enforced().EffectiveRules())
	}
	stored := s.decide(who, s.EffectiveRules())
	if who.Locality == authz.Local || s.enforced() == s.State {
		return stored
	}
	p := s.decide(who, s.enforced().EffectiveRules())
	if who.Locality == authz.Inside {
		p.Grants = p.Grants.If(stored.Can(authz.Discover), authz.Discover).If(stored.Can(authz.Edit), authz.Edit)
	}
	return p
}

// decide is the only place where rules become rights. Writing needs the right to read as well.
func (s policy) decide(who Caller, rules iter.Seq2[string, directory.Rule]) authz.Principal {
	p, role, is := authz.Principal{Accounts: true}, api.RoleReader, visitor()
	switch {
	case who.User != "":
		p.Identity, role = authz.Identity{User: who.User, Name: s.UserName(who.User), Token: who.Token}, s.User(who.User).Role
		p.DisplayName = s.DisplayName(who.User)
		p.Language, _ = i18n.Parse(s.Language(who.User).Tag) // a later release may know more
		p.IsExternal = s.IsExternal(who.User)
		is = entriesOfUser(s.State, who.User, directory.SplitProxyGroups(who.ProxyGroups))
	case who.EditToken:
		role, is = api.RoleEditor, newUser()
	case who.Unlocked:
		role = api.RoleEditor
	}
	p.Entries = strings.Join(is, " ")
	reads, writes := map[string]bool{}, map[string]bool{}
	if role != api.RoleAdmin {
		for folder, r := range rules {
			reads[folder] = r.Read.MetBy(is)
			writes[folder] = reads[folder] && r.Write.MetBy(is)
		}
	}
	if who.Token != "" {
		role = directory.NarrowerRole(role, s.Token(who.Token).Role)
	}
	if t := s.Token(who.Token); t.Limited() {
		p.Limits = &authz.Limits{Subjects: t.Subjects, Buckets: t.Buckets}
	}
	edits := role == api.RoleEditor || role == api.RoleAdmin
	if !edits {
		writes = map[string]bool{"": false}
	}
	p.Personal = s.Sharing.Personal && edits && who.User != "" && !p.IsExternal
	p.Reads, p.Writes = authz.NewScope(reads), authz.NewScope(writes)
	p.Grants = p.Grants.If(!p.Reads.Empty(), authz.ReadSome).If(p.Reads.Has(""), authz.Read, authz.Discover).If(p.Reads == nil, authz.ReadAll).
		If(!p.Writes.Empty(), authz.EditSome).If(p.Writes.Has("") || edits && slices.Contains(is, directory.Users) && p.Reads.Has(""), authz.Edit).
		If(who.User != "", authz.Account).If((who.Monitor || who.Token != "") && !p.IsExternal, authz.Monitor).
		If(p.Personal, authz.Share).If(role == api.RoleAdmin, authz.Share, authz.Admin, authz.Monitor)
	return p
}

// Audience returns a text that is equal for names with the same readers, and empty if everybody may read.
func (svc *Service) Audience(name string) string {
	s, err := svc.dir.Current()
	if err != nil || s.Awaiting() {
		return "unknown " + name
	}
	if _, r := s.RuleOf(name); !r.Read.MetBy(visitor()) {
		return fmt.Sprint(r.Read)
	}
	return ""
}

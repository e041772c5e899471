package rules

import (
	"net/http"
	"slices"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/words"
)

// ErrOutside refuses an owner who fails only [MayShareOutside].
var ErrOutside = api.Refuse(http.StatusForbidden, "forbidden", "ask an admin to allow it: erwik access personal on --outside",
	"owners may not share with people who have no login")

// MayShare reports whether a caller may choose the readers of a page or folder. Admins may everywhere. Owners may in
// their personal folders, except where an admin has taken their right to write away.
func MayShare(s *directory.State, by authz.Principal, name string) bool {
	if by.Can(authz.Admin) {
		return true
	}
	folder, owner := s.OwnerOf(name)
	if !s.Sharing.Personal || owner == "" || owner != by.User || by.IsExternal || s.Rule(folder).Removed() {
		return false
	}
	return by.CanWrite(folder) && by.CanWrite(name)
}

// MayShareOutside is [MayShare] for people who are not among the users: visitors, guests and external users.
func MayShareOutside(s *directory.State, by authz.Principal, name string) bool {
	return MayShare(s, by, name) && (by.Can(authz.Admin) || s.Sharing.Outside)
}

// CheckSharer is [MayShare] with a refusal, in the present state.
func (svc *Service) CheckSharer(by authz.Principal, name string) error {
	s, err := svc.dir.Current()
	if err != nil {
		return err
	}
	return checkSharer(s, by, name)
}

func checkSharer(s *directory.State, by authz.Principal, name string) error {
	switch {
	case MayShare(s, by, name):
		return nil
	case by.Personal:
		return by.Deny("choose who reads %q", directory.ShownFolder(name))
	}
	return by.Deny("administer this wiki")
}

// keepOwner adds an owner to the rule that they set, so that they cannot lock themselves out.
func (c *Change) keepOwner(s policy) {
	if c.by.Can(authz.Admin) || c.IsRemoval() {
		return
	}
	if !c.rule.Read.And(c.rule.Write).MetBy(s.standsFor(c.by.User)) {
		c.rule = withLevel(c.rule, c.by.User, LevelWrite)
	}
}

// checkOwnersRule returns a refusal unless a caller may give a folder a rule, or with the zero rule remove it.
func (s policy) checkOwnersRule(by authz.Principal, folder string, r directory.Rule) error {
	if err := checkSharer(s.State, by, folder); err != nil || by.Can(authz.Admin) {
		return err
	}
	personal, _ := s.OwnerOf(folder)
	_, before := s.RuleOf(folder)
	_, after := s.WithRules(map[string]directory.Rule{folder: r}).RuleOf(folder)
	outsiders := s.externalUsersWho(func(is []string) bool { return opensTo(is, before, after) })
	switch {
	case r.Removed() && folder == personal:
		return api.Refuse(http.StatusConflict, "self", "ask an admin", "this would lock you out")
	case opensTo(visitor(), before, after) && !s.Sharing.Outside:
		return ErrOutside
	case len(outsiders) > 0 && !s.Sharing.Outside:
		return api.Refuse(http.StatusForbidden, "forbidden", "ask an admin to allow it: erwik access personal on --outside",
			"owners may not share with external users: %s", words.List(outsiders))
	case r.Removed() || !s.Rule(folder).Removed():
		return nil
	}
	return s.checkRoomOfEditors(folder)
}

// checkRoomOfEditors returns a refusal unless somebody who is no admin may give one more folder a rule.
func (s policy) checkRoomOfEditors(folder string) error {
	if personal, owner := s.OwnerOf(folder); owner != "" && len(s.RulesIn(personal)) >= directory.MaxOwnRules {
		return api.Refuse(http.StatusConflict, "limit", "remove some first", "a personal folder has at most %d rules", directory.MaxOwnRules)
	}
	return s.CheckRoomOfOwners()
}

// opensTo reports whether the person for whom some entries stand gains the right to read or to write.
func opensTo(is []string, before, after directory.Rule) bool {
	gain := func(before, after directory.Condition) bool { return after.MetBy(is) && !before.MetBy(is) }
	return gain(before.Read, after.Read) || gain(before.Read.And(before.Write), after.Read.And(after.Write))
}

// externalUsersWho is [policy.usersWho] for external users.
func (s policy) externalUsersWho(test func(is []string) bool) []string {
	return s.usersWho(func(is []string) bool { return !slices.Contains(is, directory.Users) && test(is) })
}

// PersonalRulesForExternal returns the rules within personal folders that admit an external user, but no visitor.
func (svc *Service) PersonalRulesForExternal() ([]string, error) {
	return read(svc, func(s policy) (open []string, err error) {
		for _, folder := range s.RulesIn("") {
			personal, _ := s.OwnerOf(folder)
			readers := s.EffectiveRule(folder).Read
			if personal != "" && !readers.MetBy(visitor()) && len(s.externalUsersWho(readers.MetBy)) > 0 {
				open = append(open, folder)
			}
		}
		return open, nil
	})
}

package rules

import (
	"net/http"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/directory"
)

// ErrOutside refuses an owner who fails only [MayShareOutside].
var ErrOutside = route.Refuse(http.StatusForbidden, "forbidden", "ask an admin to allow it: erwik access personal on --outside",
	"owners may not share with people who have no login")

// MayShare reports whether a caller may choose the readers of a page or folder. Admins may everywhere. Owners may in
// their personal folders, except where an admin has taken their right to write away.
func MayShare(s *directory.State, by route.Principal, name string) bool {
	if by.Can(route.Admin) {
		return true
	}
	folder, owner := s.OwnerOf(name)
	if !s.Sharing.Personal || owner == "" || owner != by.User || s.Rule(folder).Removed() {
		return false
	}
	return by.CanWrite(folder) && by.CanWrite(name)
}

// MayShareOutside is [MayShare] for people without a login: visitors and guests.
func MayShareOutside(s *directory.State, by route.Principal, name string) bool {
	return MayShare(s, by, name) && (by.Can(route.Admin) || s.Sharing.Outside)
}

// CheckSharer is [MayShare] with a refusal, in the present state.
func (svc *Service) CheckSharer(by route.Principal, name string) error {
	s, err := svc.dir.Current()
	if err != nil {
		return err
	}
	return checkSharer(s, by, name)
}

func checkSharer(s *directory.State, by route.Principal, name string) error {
	switch {
	case MayShare(s, by, name):
		return nil
	case by.Personal:
		return by.Deny("choose who reads %q", directory.ShownFolder(name))
	}
	return by.Deny("administer this wiki")
}

// keepOwner adds an owner to the rule that they set, so that they cannot lock themselves out.
func (c *Change) keepOwner() {
	if c.by.Can(route.Admin) || c.IsRemoval() {
		return
	}
	if !c.rule.Read.And(c.rule.Write).MetBy(standsFor(c.by.User)) {
		c.rule = withLevel(c.rule, c.by.User, LevelWrite)
	}
}

// checkOwnersRule returns a refusal unless a caller may give a folder a rule, or with the zero rule remove it.
func (s policy) checkOwnersRule(by route.Principal, folder string, r directory.Rule) error {
	if err := checkSharer(s.State, by, folder); err != nil || by.Can(route.Admin) {
		return err
	}
	personal, _ := s.OwnerOf(folder)
	_, before := s.RuleOf(folder)
	_, after := s.WithRules(map[string]directory.Rule{folder: r}).RuleOf(folder)
	switch {
	case r.Removed() && folder == personal:
		return route.Refuse(http.StatusConflict, "self", "ask an admin", "this would lock you out")
	case opensToVisitors(before, after) && !s.Sharing.Outside:
		return ErrOutside
	case r.Removed() || !s.Rule(folder).Removed():
		return nil
	}
	return s.checkRoomOfEditors(folder)
}

// checkRoomOfEditors returns a refusal unless somebody who is no admin may give one more folder a rule.
func (s policy) checkRoomOfEditors(folder string) error {
	if personal, owner := s.OwnerOf(folder); owner != "" && len(s.RulesIn(personal)) >= directory.MaxOwnRules {
		return route.Refuse(http.StatusConflict, "limit", "remove some first", "a personal folder has at most %d rules", directory.MaxOwnRules)
	}
	return s.CheckRoomOfOwners()
}

// opensToVisitors reports whether they gain the right to read or to write.
func opensToVisitors(before, after directory.Rule) bool {
	visitor := standsFor(directory.Everyone)
	gain := func(before, after directory.Condition) bool { return after.MetBy(visitor) && !before.MetBy(visitor) }
	return gain(before.Read, after.Read) || gain(before.Read.And(before.Write), after.Read.And(after.Write))
}

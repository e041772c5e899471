package rules

import (
	"reflect"
	"slices"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/directory"
)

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

// ReadCondition returns who may read a name, for [Service.Narrowed]. Removed users and groups are left out.
func ReadCondition(s *directory.State, name string) (readers directory.Condition) {
	_, r := s.RuleOf(name)
	for _, list := range r.Read {
		readers = append(readers, slices.DeleteFunc(slices.Clone(list), s.IsRemoved))
	}
	return readers
}

// Narrowed reports whether the rule of a name shuts somebody out who meets an earlier condition.
func (svc *Service) Narrowed(s *directory.State, earlier directory.Condition, name string) bool {
	_, r := s.RuleOf(name)
	if reflect.DeepEqual(earlier, r.Read) {
		return false
	}
	// Removing a user or group that was shut out must not undo the answer.
	for _, entry := range slices.Concat(earlier...) {
		is := []string{directory.Everyone, directory.Users, entry}
		if s.IsRemoved(entry) && earlier.MetBy(is) && !r.Read.MetBy(is) {
			return true
		}
	}
	return len(svc.policyOf(s).gainers(r.Read, earlier)) > 0
}

package rules

import (
	"reflect"
	"slices"

	"github.com/erwik/erwik/access/directory"
)

// ReadCondition returns who may read a name, for [Service.Narrowed]. Removed users and groups are left out.
func ReadCondition(s *directory.State, name string) directory.Condition {
	_, r := s.RuleOf(name)
	return WithoutRemoved(s, r.Read)
}

// WithoutRemoved returns a copy of a condition without removed users and groups.
func WithoutRemoved(s *directory.State, c directory.Condition) (readers directory.Condition) {
	for _, list := range c {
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
	present := svc.policyOf(s)
	// Removing a user or group that was shut out must not undo the answer.
	for _, entry := range slices.Concat(earlier...) {
		is := present.standsFor(entry)
		if s.IsRemoved(entry) && earlier.MetBy(is) && !r.Read.MetBy(is) {
			return true
		}
	}
	return len(present.gainers(r.Read, earlier)) > 0
}

package rules

import (
	"slices"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
)

// This file says which entries of a rule stand for whom. Nothing else may assume that "users" includes somebody.

// entriesFor returns the entries that admit a person who has some entries of their own, such as an ID and groups.
func entriesFor(isExternal bool, own ...string) []string {
	if isExternal {
		return slices.Concat(own, []string{directory.Everyone})
	}
	return slices.Concat(own, []string{directory.Everyone, directory.Users})
}

// visitor and newUser return the entries that admit somebody whom no rule names.
func visitor() []string { return entriesFor(true) }
func newUser() []string { return entriesFor(false) }

// entriesOfUser returns the entries that admit a user. claimed are the groups that a proxy has named.
func entriesOfUser(s *directory.State, id string, claimed []string) []string {
	return entriesFor(s.IsExternal(id), append(s.GroupsOf(id, claimed), id)...)
}

// standsFor returns the entries that admit all whom one entry admits.
func (s policy) standsFor(entry string) []string {
	return entriesFor(s.admitsOutsiders(entry), entry)
}

// admitsOutsiders reports whether an entry may admit somebody who is not among the users.
func (s policy) admitsOutsiders(entry string) bool {
	switch {
	case entry == directory.Everyone || s.IsExternal(entry):
		return true
	case entry == directory.Users || s.HasUser(entry):
		return false
	case s.HasGroup(entry):
		return s.mixedGroups()[entry]
	}
	return s.HasExternalUsers() && !s.WasUser(entry) // a removed group, or what has not arrived
}

// indexMixedGroups returns the groups with an external member. A proxy can put its users into any group.
func indexMixedGroups(s *directory.State) map[string]bool {
	mixed := map[string]bool{}
	for id, u := range s.ExternalUsers() {
		if !s.HasUser(id) {
			continue
		}
		groups := s.GroupsOf(id, nil)
		if u.External.Issuer == directory.ProxyIssuer {
			groups = slices.Collect(s.GroupIDs())
		}
		for _, group := range groups {
			mixed[group] = true
		}
	}
	return mixed
}

// indexEntries returns the entries of rules that admit each user who is no admin.
func indexEntries(s *directory.State) map[string][]string {
	entries := map[string][]string{}
	for id, u := range s.Users() {
		if u.Role != api.RoleAdmin {
			entries[id] = entriesOfUser(s, id, nil)
		}
	}
	return entries
}

package rules

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/team/access/directory"
)

// This file turns the conditions of rules into the people who meet them.

// gainers names who meets to, but not from. Admins read everything, and never count.
func (s policy) gainers(from, to directory.Condition) []string {
	return s.gainersAmong(from, to, func([]string) bool { return true })
}

// gainersAmong is gainers for the people for whom counts holds. It gets all entries of rules that stand for a person.
func (s policy) gainersAmong(from, to directory.Condition, counts func(is []string) bool) (names []string) {
	visitor, newUser := []string{directory.Everyone}, []string{directory.Everyone, directory.Users}
	gains := func(is []string) bool { return to.MetBy(is) && !from.MetBy(is) && counts(is) }
	if gains(visitor) {
		names = append(names, "visitors")
	}
	names = append(names, s.usersWho(gains)...)
	if gains(newUser) {
		return append(names, "new users")
	}
	for _, id := range s.gainingGroups(from, to) {
		names = append(names, "new members of @"+s.GroupName(id))
	}
	return names
}

// gainingGroups returns the groups through which somebody can meet to, but not from. Their members need not
// be known: a proxy names a user's groups only for one request.
func (s policy) gainingGroups(from, to directory.Condition) (ids []string) {
	for _, list := range from {
		others := slices.DeleteFunc(slices.Concat(to...), func(entry string) bool {
			return !s.HasGroup(entry) || slices.Contains(list, entry)
		})
		is := append([]string{directory.Everyone, directory.Users}, others...)
		if to.MetBy(is) && !from.MetBy(is) {
			ids = append(ids, others...)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// usersWho returns the sorted names of the users, other than admins, whose entries pass a test.
func (s policy) usersWho(test func(is []string) bool) (names []string) {
	for id, is := range s.entriesOfUsers() {
		if test(is) {
			names = append(names, s.UserName(id))
		}
	}
	slices.Sort(names)
	return names
}

// indexEntries returns the entries of rules that admit each user who is no admin.
func indexEntries(s *directory.State) map[string][]string {
	entries := map[string][]string{}
	for id, u := range s.Users() {
		if u.Role != api.RoleAdmin {
			entries[id] = append(s.GroupsOf(id, nil), directory.Everyone, directory.Users, id)
		}
	}
	return entries
}

// readersOf names who meets a condition. It is nil for everybody.
func (s policy) readersOf(c directory.Condition) []string {
	switch {
	case c.MetBy([]string{directory.Everyone}):
		return nil
	case c.MetBy([]string{directory.Everyone, directory.Users}):
		return []string{"all users"}
	}
	nobody := directory.Condition{{}}
	return append([]string{}, s.gainers(nobody, c)...)
}

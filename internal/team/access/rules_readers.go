package access

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
)

// This file turns the conditions of rules into the people who meet them.

// gainers names who meets to, but not from. Admins read everything, and never count.
func (s *state) gainers(from, to condition) (names []string) {
	visitor, newUser := []string{everyone}, []string{everyone, users}
	gains := func(is []string) bool { return to.metBy(is) && !from.metBy(is) }
	if gains(visitor) {
		names = append(names, "visitors")
	}
	names = append(names, s.usersWho(gains)...)
	if gains(newUser) {
		return append(names, "new users")
	}
	for _, id := range s.gainingGroups(from, to) {
		names = append(names, "new members of @"+s.groupName(id))
	}
	return names
}

// gainingGroups returns the groups through which somebody can meet to, but not from. Their members need not
// be known: a proxy names a user's groups only for one request.
func (s *state) gainingGroups(from, to condition) (ids []string) {
	for _, list := range from {
		others := slices.DeleteFunc(slices.Concat(to...), func(entry string) bool {
			_, isGroup := s.groups[entry]
			return !isGroup || slices.Contains(list, entry)
		})
		is := append([]string{everyone, users}, others...)
		if to.metBy(is) && !from.metBy(is) {
			ids = append(ids, others...)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// usersWho returns the sorted names of the users, other than admins, whose entries pass a test.
func (s *state) usersWho(test func(is []string) bool) (names []string) {
	for id, is := range s.entriesOfUsers() {
		if test(is) {
			names = append(names, s.userName(id))
		}
	}
	slices.Sort(names)
	return names
}

// indexEntries returns the entries of rules that admit each user who is no admin.
func (s *state) indexEntries() map[string][]string {
	entries := map[string][]string{}
	for id, u := range s.users {
		if u.Role != api.RoleAdmin {
			entries[id] = append(s.groupsOf(id, nil), everyone, users, id)
		}
	}
	return entries
}

// readersOf names who meets a condition. It is nil for everybody.
func (s *state) readersOf(c condition) []string {
	switch {
	case c.metBy([]string{everyone}):
		return nil
	case c.metBy([]string{everyone, users}):
		return []string{"all users"}
	}
	nobody := condition{{}}
	return append([]string{}, s.gainers(nobody, c)...)
}

package rules

import (
	"slices"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/authz"
)

// This file turns the conditions of rules into the people who meet them.

// visitors stands in a list of people for those without a login.
const visitors = "visitors"

// gainers names who meets to, but not from. Admins read everything, and never count.
func (s policy) gainers(from, to directory.Condition) []string {
	return s.gainersAmong(from, to, func([]string) bool { return true })
}

// newReaders names who may read the name to under the policy next, but not the name from under s: by the stored rules,
// or by those that this node enforces.
func (s policy) newReaders(from string, next policy, to string) []string {
	_, before := s.RuleOf(from)
	_, after := next.RuleOf(to)
	names := s.gainers(before.Read, after.Read)
	if s.enforced() == s.State && next.enforced() == next.State {
		return names
	}
	_, before = s.enforced().RuleOf(from)
	_, after = next.enforced().RuleOf(to)
	for _, name := range s.gainers(before.Read, after.Read) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// gainersAmong is gainers for the people for whom counts holds. It gets all entries of rules that stand for a person.
func (s policy) gainersAmong(from, to directory.Condition, counts func(is []string) bool) (names []string) {
	gains := func(is []string) bool { return to.MetBy(is) && !from.MetBy(is) && counts(is) }
	if gains(visitor()) {
		names = append(names, visitors)
	}
	names = append(names, s.usersWho(gains)...)
	if gains(newUser()) {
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
		gains := func(is []string) bool { return to.MetBy(is) && !from.MetBy(is) }
		if gains(entriesFor(false, others...)) {
			ids = append(ids, others...)
		}
		mixed := slices.DeleteFunc(others, func(group string) bool { return !s.admitsOutsiders(group) })
		if gains(entriesFor(true, mixed...)) && !gains(visitor()) {
			ids = append(ids, mixed...)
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

// readersOf names who meets a condition. It is nil for everybody.
func (s policy) readersOf(c directory.Condition) []string {
	switch {
	case c.MetBy(visitor()):
		return nil
	case c.MetBy(newUser()):
		return append([]string{"all users"}, s.gainers(directory.Condition{{directory.Users}}, c)...)
	}
	nobody := directory.Condition{{}}
	return append([]string{}, s.gainers(nobody, c)...)
}

// knownTo returns a list of people as a caller may see it. It is empty, or nil, only if people is.
func knownTo(by authz.Principal, people []string) []string {
	if !by.IsExternal {
		return people
	}
	known := slices.DeleteFunc(slices.Clone(people), func(name string) bool { return name != visitors && name != by.Name })
	if len(known) < len(people) {
		known = append(known, authz.OtherUsers)
	}
	return known
}

// changeKnownTo is [knownTo] for both lists of a change.
func changeKnownTo(by authz.Principal, change authz.ReaderChange) authz.ReaderChange {
	change.Gain, change.Lose = knownTo(by, change.Gain), knownTo(by, change.Lose)
	return change
}

// NamedBy returns the IDs of the users whom the rule of a page names by their logins.
func (svc *Service) NamedBy(page string) ([]string, error) {
	return read(svc, func(s policy) ([]string, error) {
		_, r := s.RuleOf(page)
		return slices.DeleteFunc(r.Entries(), func(entry string) bool { return !s.HasUser(entry) }), nil
	})
}

package rules

import (
	"slices"

	"github.com/erwik/erwik/access/directory"
)

// This file reads a rule as a level for each party, and changes one party's level without touching the others.

// Level is what somebody may do in a folder.
type Level string

// The levels.
const (
	LevelNone  Level = "none"
	LevelRead  Level = "read"
	LevelWrite Level = "write"
	// LevelPartial is that of a party whose right also depends on something else, as in "@payroll, if also among
	// @dept". Choosing it leaves the party's entries as they are.
	LevelPartial Level = "partial"
)

// Includes reports whether a level gives at least as much as another, which is read or write.
func (l Level) Includes(other Level) bool { return l == LevelWrite || l == other }

// levelOf returns what a rule gives to an entry by itself. The rule comes from [policy.editable].
func (s policy) levelOf(r directory.Rule, entry string) Level {
	reads := r.Read.MetBy(s.standsFor(entry))
	switch {
	case reads && r.Write.MetBy(s.standsFor(entry)):
		return LevelWrite
	case slices.Contains(slices.Concat(r.Write...), entry):
		return LevelPartial
	case reads:
		return LevelRead
	case slices.Contains(slices.Concat(r.Read...), entry):
		return LevelPartial
	}
	return LevelNone
}

// namedLevel returns the level for which all lists of a rule have an entry, or LevelNone.
func namedLevel(r directory.Rule, entry string) Level {
	switch is := []string{entry}; {
	case !r.Read.MetBy(is):
		return LevelNone
	case r.Write.MetBy(is):
		return LevelWrite
	}
	return LevelRead
}

// withLevel returns a rule in which an entry gives a level by itself. The rule comes from [policy.editable].
func withLevel(r directory.Rule, entry string, level Level) directory.Rule {
	if level != LevelPartial {
		r.Read = withEntry(r.Read, entry, level != LevelNone)
		r.Write = withEntry(r.Write, entry, level == LevelWrite)
	}
	return r
}

// withEntry returns a condition whose lists all have an entry, or all lack it.
func withEntry(c directory.Condition, entry string, has bool) directory.Condition {
	changed := make(directory.Condition, len(c))
	for i, list := range c {
		changed[i] = slices.DeleteFunc(append([]string{}, list...), func(other string) bool { return other == entry })
		if has {
			changed[i] = append(changed[i], entry)
			slices.Sort(changed[i])
		}
	}
	return changed
}

// editable returns a rule with the same rights that has as few lists as possible, but at least one for each right.
func (s policy) editable(r directory.Rule) directory.Rule {
	read, write := s.simplified(r.Read), s.simplified(r.Write)
	for _, is := range [][]string{visitor(), newUser()} {
		if write.MetBy(is) && !read.MetBy(is) { // then the readers write, except external ones
			write = s.simplified(s.withoutExternal(read, write).And(write))
			break
		}
	}
	return directory.Rule{Read: read, Write: write, Own: true}
}

// withoutExternal returns readers without the external users whom no group could make writers.
func (s policy) withoutExternal(readers, writers directory.Condition) directory.Condition {
	groups := slices.DeleteFunc(slices.Concat(writers...), func(entry string) bool { return entry == directory.Users || s.HasUser(entry) })
	for _, entry := range slices.Concat(readers...) {
		if s.IsExternal(entry) && !writers.MetBy(append(s.standsFor(entry), groups...)) {
			readers = withEntry(readers, entry, false)
		}
	}
	return readers
}

// simplified leaves out each list that admits all whom another admits.
func (s policy) simplified(c directory.Condition) directory.Condition {
	if len(c) == 0 {
		return directory.Condition{{directory.Everyone}}
	}
	var kept directory.Condition
	for _, list := range c.And(nil) {
		if slices.ContainsFunc(kept, func(other []string) bool { return s.admitsAll(list, other) }) {
			continue
		}
		kept = slices.DeleteFunc(kept, func(other []string) bool { return s.admitsAll(other, list) })
		kept = append(kept, list)
	}
	return kept
}

func (s policy) admitsAll(list, entries []string) bool {
	return !slices.ContainsFunc(entries, func(entry string) bool { return !directory.Condition{list}.MetBy(s.standsFor(entry)) })
}

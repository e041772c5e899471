package rules

import (
	"slices"

	"github.com/erwik/erwik/internal/team/access/directory"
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

// standsFor returns the entries that admit whomever one entry admits.
func standsFor(entry string) []string {
	if entry == directory.Everyone {
		return []string{entry}
	}
	return []string{directory.Everyone, directory.Users, entry}
}

// levelOf returns what a rule gives to an entry by itself. The rule comes from [editable].
func levelOf(r directory.Rule, entry string) Level {
	reads := r.Read.MetBy(standsFor(entry))
	switch {
	case reads && r.Write.MetBy(standsFor(entry)):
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

// withLevel returns a rule in which an entry gives a level by itself. The rule comes from [editable].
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
func editable(r directory.Rule) directory.Rule {
	read, write := simplified(r.Read), simplified(r.Write)
	for _, wide := range []string{directory.Everyone, directory.Users} {
		if is := standsFor(wide); write.MetBy(is) && !read.MetBy(is) { // then exactly the readers write
			write = read
		}
	}
	return directory.Rule{Read: read, Write: write, Own: true}
}

// simplified leaves out each list that admits all whom another admits.
func simplified(c directory.Condition) directory.Condition {
	if len(c) == 0 {
		return directory.Condition{{directory.Everyone}}
	}
	var kept directory.Condition
	for _, list := range c.And(nil) {
		if slices.ContainsFunc(kept, func(other []string) bool { return admitsAll(list, other) }) {
			continue
		}
		kept = slices.DeleteFunc(kept, func(other []string) bool { return admitsAll(other, list) })
		kept = append(kept, list)
	}
	return kept
}

func admitsAll(list, entries []string) bool {
	return !slices.ContainsFunc(entries, func(entry string) bool { return !directory.Condition{list}.MetBy(standsFor(entry)) })
}

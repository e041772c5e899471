package changeset

import (
	"cmp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// This file finds the changes that cannot be merged by characters. The editor's changes.js has the same rules.

func removes(c api.TextChange) bool { return c.From < c.To }

// mayBeGap reports whether a text could be what a move leaves in place of a block or cell.
func mayBeGap(text string) bool {
	return strings.TrimSpace(text) == "" || strings.ContainsAny(text, "\n|")
}

// Without returns the set without the replacements that another set of the same text makes too. Equal insertions stay,
// since two people may begin their words with one letter, unless they are part of the same move. So does the equal
// half of different moves, or the block would arrive at both places.
func (s Set) Without(other Set) Set {
	if !slices.ContainsFunc(s, removes) {
		return s
	}
	if slices.Equal(s, other) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s), func(c api.TextChange) bool {
		at, found := slices.BinarySearchFunc(other, c.From, func(o api.TextChange, from int) int { return cmp.Compare(o.From, from) })
		return found && other[at] == c && removes(c) && !mayBeGap(c.Insert)
	})
}

// Collides reports whether the set replaces or moves characters that another set of the same text has removed.
func (s Set) Collides(other Set) bool { return s.Overlaps(other) && s.Added() > 0 }

// Overlaps reports whether two sets of one text remove the same character.
func (s Set) Overlaps(other Set) bool {
	return anyNeighbors(s, other, func(first, second api.TextChange) bool {
		return removes(second) && second.From < first.To
	})
}

// Written returns the ranges that the set's insertions have once the later sets have followed it.
func (s Set) Written(later ...Set) (ranges Set) {
	shift := 0
	for _, c := range s {
		from, to := c.From+shift, c.From+shift+Length(c.Insert)
		shift = to - c.To
		for _, next := range later {
			from, to = next.Place(from), next.Place(to)
		}
		ranges = append(ranges, api.TextChange{From: from, To: to})
	}
	return ranges
}

// Touch reports whether two sets have ranges in the same line of the text, or in lines next to one another.
func (t *Text) Touch(a, b Set) bool {
	return anyNeighbors(a, b, func(first, second api.TextChange) bool {
		breaks := 0
		for at := first.To; at < min(second.From, len(t.units)) && breaks < 2; at++ {
			if t.units[at] == '\n' {
				breaks++
			}
		}
		return breaks < 2
	})
}

// anyNeighbors tests the pairs of changes, one of each set, that overlap or follow one another. first begins no later.
func anyNeighbors(a, b Set, test func(first, second api.TextChange) bool) bool {
	for len(a) > 0 && len(b) > 0 {
		if b[0].From < a[0].From {
			a, b = b, a
		}
		switch {
		case test(a[0], b[0]):
			return true
		case a[0].To <= b[0].To:
			a = a[1:]
		default:
			b = b[1:]
		}
	}
	return false
}

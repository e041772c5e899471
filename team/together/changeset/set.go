// Package changeset applies and transforms the changes of a text, with the same results as CodeMirror in a browser.
// Places count UTF-16 units.
package changeset

import (
	"encoding/json"
	"errors"
	"unicode/utf16"

	"github.com/erwik/erwik/internal/api"
)

// Set is changes that are made at once. They are sorted, and their ranges refer to the text before all of them. As
// JSON, each is a list: [from, to, "insert"].
type Set []api.TextChange

// MarshalJSON implements [json.Marshaler].
func (s Set) MarshalJSON() ([]byte, error) {
	lists := api.Map(s, func(c api.TextChange) [3]any { return [3]any{c.From, c.To, c.Insert} })
	return json.Marshal(lists)
}

// UnmarshalJSON implements [json.Unmarshaler].
func (s *Set) UnmarshalJSON(text []byte) error {
	var lists [][3]json.RawMessage
	if err := json.Unmarshal(text, &lists); err != nil {
		return err
	}
	*s = make(Set, len(lists))
	for i, list := range lists {
		c := &(*s)[i]
		err := errors.Join(json.Unmarshal(list[0], &c.From), json.Unmarshal(list[1], &c.To), json.Unmarshal(list[2], &c.Insert))
		if err != nil {
			return err
		}
	}
	return nil
}

// Length returns that of a text in UTF-16 units.
func Length(text string) (units int) {
	for _, r := range text {
		units += utf16.RuneLen(r)
	}
	return units
}

// Added returns the length of all that the set inserts.
func (s Set) Added() (units int) {
	for _, c := range s {
		units += Length(c.Insert)
	}
	return units
}

// with appends a change. It joins two that touch, so that equal effects have equal sets.
func (s Set) with(c api.TextChange) Set {
	if c.From == c.To && c.Insert == "" {
		return s
	}
	if last := len(s) - 1; last >= 0 && s[last].To == c.From {
		s[last].To = c.To
		s[last].Insert += c.Insert
		return s
	}
	return append(s, c)
}

// Joined returns the set without empty changes, and with those joined that touch. [Set.After] needs that form.
func (s Set) Joined() (joined Set) {
	for _, c := range s {
		joined = joined.with(c)
	}
	return joined
}

// After returns the set that has the effect of s once earlier has changed the same text. Each insertion stays, also
// within a range that the other set removes. Where two changes begin at one place, the one that removes less goes
// first, and of equal ones the later. The other way round, it would stand just where the earlier writer types next, and
// their words would be mixed letter by letter.
func (s Set) After(earlier Set) Set { return s.transform(earlier, true) }

// Before is the counterpart of [Set.After]: a.After(b) following b gives the same text as b.Before(a) following a.
func (s Set) Before(later Set) Set { return s.transform(later, false) }

// transform walks through the old text, from one end of a range to the next.
func (s Set) transform(other Set, goesFirst bool) (result Set) {
	old, now := 0, 0         // the place in the old text, and in the one that other has made
	ownEnd, otherEnd := 0, 0 // of the ranges that have begun
	for len(s) > 0 || old < ownEnd {
		ownBegins, otherBegins := len(s) > 0 && s[0].From == old, len(other) > 0 && other[0].From == old
		if ownBegins && otherBegins {
			ownBegins = s[0].To < other[0].To || s[0].To == other[0].To && goesFirst
		}
		switch {
		case ownBegins:
			result = result.with(api.TextChange{From: now, To: now, Insert: s[0].Insert})
			ownEnd, s = s[0].To, s[1:]
		case otherBegins:
			now += Length(other[0].Insert)
			otherEnd, other = other[0].To, other[1:]
		default:
			next := min(nextEdge(s, ownEnd, old), nextEdge(other, otherEnd, old))
			if old >= otherEnd {
				if old < ownEnd {
					result = result.with(api.TextChange{From: now, To: now + next - old})
				}
				now += next - old
			}
			old = next
		}
	}
	return result
}

// nextEdge returns where the present range ends, or else where the next of the remaining ones begins.
func nextEdge(remaining Set, end, at int) int {
	switch {
	case at < end:
		return end
	case len(remaining) > 0:
		return remaining[0].From
	}
	return int(^uint(0) >> 1)
}

// Place returns where a place is afterwards. It stays before what is inserted at it.
func (s Set) Place(at int) int {
	shift := 0
	for _, c := range s {
		if at <= c.From {
			break
		}
		if at < c.To {
			return c.From + shift + Length(c.Insert)
		}
		shift += Length(c.Insert) - (c.To - c.From)
	}
	return at + shift
}

// End returns the place behind the last change, afterwards. The set must not be empty.
func (s Set) End() int {
	end := s[len(s)-1].To
	for _, c := range s {
		end += Length(c.Insert) - (c.To - c.From)
	}
	return end
}

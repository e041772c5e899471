package record

import (
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// This file folds one more version into a record, without the record's history.

// maxRemembered bounds the replaced versions that a record remembers. Only a version that arrives later than so
// many others makes the table read the record's history again.
const maxRemembered = 256

// folded is a record, with what it takes to fold the next version into it. The record never changes.
type folded struct {
	state
	past    past
	arrived Arrived // set by the table
}

// past says which versions the latest valid ones have replaced.
type past struct {
	replaced  []replacement
	forgotten uint64 // the highest clock of which a replacement is no longer listed
}

type replacement struct {
	id    ID
	clock uint64 // of the version that replaces it
}

func (p *past) note(e *format.Envelope) {
	for _, id := range e.Replaces {
		if len(p.replaced) == maxRemembered {
			p.forgotten = max(p.forgotten, p.replaced[0].clock)
			p.replaced = p.replaced[1:]
		}
		p.replaced = append(p.replaced, replacement{id, e.Clock})
	}
}

// replaces reports whether a better version has replaced one with an ID and a clock, if that is known.
func (p *past) replaces(id ID, clock uint64) (replaced, known bool) {
	known = clock > p.forgotten
	for _, r := range p.replaced {
		switch {
		case r.id != id:
		case r.clock > clock:
			return true, true
		case r.clock == clock: // their hashes decide which is better
			known = false
		}
	}
	return false, known
}

// withAll folds valid versions into f, which is nil before the first. It returns nil if that takes the history,
// or if there are no contents.
func (f *folded) withAll(contents [][]byte, decode decoder) *folded {
	if len(contents) == 0 {
		return nil
	}
	if f == nil {
		f = &folded{}
	}
	for _, content := range contents {
		v, err := parse(content)
		if err != nil {
			return nil
		}
		f = f.with(v, decode)
		if f == nil {
			return nil
		}
	}
	return f
}

// with returns the successor of f after a valid version, which may be a repetition, or nil if that takes the history.
func (f *folded) with(v *version, decode decoder) *folded {
	at, isHead := slices.BinarySearchFunc(f.heads, v, bestFirst)
	if isHead {
		return f
	}
	replaced, known := f.past.replaces(v.id, v.envelope.Clock)
	if !known {
		return nil
	}
	ends := func(other *version) bool { return other.id == v.id || slices.Contains(v.envelope.Replaces, other.id) }
	worse := without(f.heads[at:], ends)
	heads := slices.Clone(f.heads[:at])
	if !replaced {
		heads = append(heads, v.decoded(decode))
	}
	next := &folded{state: stateOf(append(heads, worse...), without(f.revoked, ends)), past: f.past}
	next.past.note(v.envelope)
	return next
}

// without returns a copy.
func without(versions []*version, unwanted func(*version) bool) (rest []*version) {
	for _, v := range versions {
		if !unwanted(v) {
			rest = append(rest, v)
		}
	}
	return rest
}

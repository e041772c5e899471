// Package stamp tells a cache, without a read of the store, that the inputs of a value have not changed.
//
// Whoever changes an input touches its name afterwards. Names share a fixed number of slots, so an input may
// seem changed although it is not, but never the other way round.
package stamp

import (
	"hash/maphash"
	"slices"
	"sync"
	"sync/atomic"
)

// Kind is what changes about a name.
type Kind uint16

const (
	// Heads are those of a page or file.
	Heads Kind = iota
	// Names are the pages, files and aliases that a key of the catalog stands for.
	Names
	// Around is what the catalog shows around a page: its heading, and the pages that link to it.
	Around

	kinds
)

// slotsOfKind is how many slots each kind has.
const slotsOfKind = 1 << 14

// Time counts the touches of a table. The zero Time lies before all others.
type Time uint64

// Table knows when each input changed last. It is safe for concurrent use. Make one with [NewTable].
type Table struct {
	seed maphash.Seed
	// mu lets a touch reach its slot before now does. So a reader who has seen a time sees all touches up to it.
	mu    sync.Mutex
	now   atomic.Uint64
	all   atomic.Uint64 // the last touch of everything
	slots [kinds * slotsOfKind]atomic.Uint64
}

// NewTable returns a table in which everything has just changed.
func NewTable() *Table {
	t := &Table{seed: maphash.MakeSeed()}
	t.TouchAll()
	return t
}

// Now returns the present time. Take it before the inputs are read.
func (t *Table) Now() Time { return Time(t.now.Load()) }

// Touch notes that an input has changed.
func (t *Table) Touch(kind Kind, name string) { t.touch(&t.slots[t.slot(kind, name)]) }

// TouchAll notes that any input may have changed.
func (t *Table) TouchAll() { t.touch(&t.all) }

func (t *Table) touch(slot *atomic.Uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	next := t.now.Load() + 1
	slot.Store(next)
	t.now.Store(next)
}

func (t *Table) slot(kind Kind, name string) uint16 {
	return uint16(kind)*slotsOfKind + uint16(maphash.String(t.seed, name)%slotsOfKind)
}

// Inputs are what a cached value was made of. Add all of them before other goroutines get the value.
// Adding to nil Inputs does nothing.
type Inputs struct {
	table   *Table
	slots   []uint16 // sorted
	anyName bool
	rules   bool
	current atomic.Uint64 // when the value was last known to be current
}

// Inputs returns an empty set for a value that was current at some time.
func (t *Table) Inputs(current Time) *Inputs {
	in := &Inputs{table: t}
	in.Confirm(current)
	return in
}

// Add adds an input.
func (in *Inputs) Add(kind Kind, name string) {
	if in == nil {
		return
	}
	slot := in.table.slot(kind, name)
	at, found := slices.BinarySearch(in.slots, slot)
	if !found {
		in.slots = slices.Insert(in.slots, at, slot)
	}
}

// AddAny is for inputs whose names are unknown: each touch then counts as a change.
func (in *Inputs) AddAny() {
	if in != nil {
		in.anyName = true
	}
}

// AddRules notes that the value depends on access rules. No touch tells of those, so its cache must watch them.
func (in *Inputs) AddRules() {
	if in != nil {
		in.rules = true
	}
}

// HasRules reports whether the value depends on access rules.
func (in *Inputs) HasRules() bool { return in.rules }

// Include adds all inputs of another value of the same table.
func (in *Inputs) Include(other *Inputs) {
	in.slots = append(in.slots, other.slots...)
	slices.Sort(in.slots)
	in.slots = slices.Compact(in.slots)
	in.anyName = in.anyName || other.anyName
	in.rules = in.rules || other.rules
}

// Confirm notes that the value was current at some time.
func (in *Inputs) Confirm(current Time) { in.current.Store(uint64(current)) }

// Unchanged reports whether no input was touched since the value was current.
func (in *Inputs) Unchanged() bool {
	now, current := in.table.now.Load(), in.current.Load()
	if now == current {
		return true
	}
	if in.anyName || in.table.all.Load() > current {
		return false
	}
	for _, slot := range in.slots {
		if in.table.slots[slot].Load() > current {
			return false
		}
	}
	in.current.Store(now)
	return true
}

// Trace is what the links of a text have asked while it was rendered.
type Trace struct {
	// Targets decide where the links lead. After a change, the text must be rendered again.
	Targets *Inputs
	// Pages are those that the text links to or embeds. After a change, it is enough to compare them.
	Pages *Inputs
}

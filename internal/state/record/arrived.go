package record

import (
	"cmp"

	"github.com/erwik/erwik/storage/format"
)

// Arrived has the arrival numbers of the first and the last commit of a record. They order it among the other commits
// of this node without a clock. Other nodes have other numbers, so they are no part of a [Record].
type Arrived struct{ First, Last uint64 }

func (a Arrived) with(arrival uint64) Arrived {
	return Arrived{First: min(cmp.Or(a.First, arrival), arrival), Last: max(a.Last, arrival)}
}

// arrivedWith also works for a new record, for which f is nil.
func (f *folded) arrivedWith(later Arrived) Arrived {
	if f == nil {
		return later
	}
	return f.arrived.with(later.Last)
}

// Arrived is as of the last read of the table or a feed, and zero for a record that this has not found.
func (t *Table[V]) Arrived(key string) Arrived {
	t.core.mu.Lock()
	defer t.core.mu.Unlock()
	if f := t.core.byPath[format.RecordPath(t.core.recordType, key)]; f != nil {
		return f.arrived
	}
	return Arrived{}
}

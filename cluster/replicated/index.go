package replicated

import (
	"bytes"
	"cmp"
	"iter"
	"slices"
)

// indexed is an entry with its version, which costs two hashes.
type indexed struct {
	version Version
	entry   *Entry
}

// index orders all entries by the hash of their name. A slow link carries a summary in parts of a few entries, so a
// part must cost what it holds, and not what the map holds. The buckets, by first byte, keep insertions short.
type index [256][]indexed

// compareRefs orders entries by owner, kind and key.
func compareRefs(a, b *Entry) int {
	if a.Owner != b.Owner {
		return a.Owner.Compare(b.Owner)
	}
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Key, b.Key))
}

// putSorted inserts v into a sorted slice, or replaces the element that compares equal.
func putSorted[T any](sorted []T, v T, compare func(a, b T) int) []T {
	at, found := slices.BinarySearchFunc(sorted, v, compare)
	if !found {
		return slices.Insert(sorted, at, v)
	}
	sorted[at] = v
	return sorted
}

func (x *index) put(e *Entry) {
	item := indexed{e.version(), e}
	bucket := &x[item.version.Name[0]]
	*bucket = putSorted(*bucket, item, func(a, b indexed) int {
		return cmp.Or(bytes.Compare(a.version.Name[:], b.version.Name[:]), compareRefs(a.entry, b.entry))
	})
}

func (x *index) remove(e *Entry) {
	bucket := &x[e.Ref().Short()[0]]
	*bucket = slices.DeleteFunc(*bucket, func(item indexed) bool { return item.entry == e })
}

// between yields the entries whose names are from first to last, in the order of their names.
func (x *index) between(first, last Short) iter.Seq[indexed] {
	return func(yield func(indexed) bool) {
		for b := int(first[0]); b <= int(last[0]); b++ {
			at, _ := slices.BinarySearchFunc(x[b], first, func(item indexed, name Short) int {
				return bytes.Compare(item.version.Name[:], name[:])
			})
			for _, item := range x[b][at:] {
				if bytes.Compare(item.version.Name[:], last[:]) > 0 || !yield(item) {
					return
				}
			}
		}
	}
}

// find returns the first entry with a name.
func (x *index) find(name Short) (indexed, bool) {
	for item := range x.between(name, name) {
		return item, true
	}
	return indexed{}, false
}

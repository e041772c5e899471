package office

import (
	"cmp"
	"slices"
)

// maxAncestors ends the search through styles that inherit in a circle.
const maxAncestors = 16

// style is what a named style says about visibility.
type style struct {
	parent string
	hides  *bool // nil: the parent decides
}

// styles holds the styles of a document by name.
type styles map[string]*style

// hides reports whether the style name makes its text invisible.
func (all styles) hides(name string) bool {
	for range maxAncestors {
		s := all[name]
		if name == "" || s == nil {
			break
		}
		if s.hides != nil {
			return *s.hides
		}
		name = s.parent
	}
	return false
}

// columns holds the ranges of hidden columns in a table, in ascending order.
type columns []columnRange

type columnRange struct{ first, last int }

func (c columns) hides(column int) bool {
	at, _ := slices.BinarySearchFunc(c, column, func(r columnRange, column int) int { return cmp.Compare(r.last, column) })
	return at < len(c) && c[at].first <= column
}

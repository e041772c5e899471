package catalog

import "github.com/google/btree"

// treeDegree is half the number of items that a node of a B-tree holds.
const treeDegree = 32

// sortedSet has some methods of a [btree.BTreeG] as functions. If a Catalog named that type, each package that uses
// a Catalog would compile all of the tree's methods again, for each type of item.
type sortedSet[T any] struct {
	ReplaceOrInsert      func(item T) (replaced T, found bool)
	Delete               func(item T) (deleted T, found bool)
	Len                  func() int
	Ascend               func(visit btree.ItemIteratorG[T])
	AscendGreaterOrEqual func(from T, visit btree.ItemIteratorG[T])
	DescendLessOrEqual   func(from T, visit btree.ItemIteratorG[T])
}

// newSortedSet returns an empty set. Inlining it would show the tree's type to other packages.
//
//go:noinline
func newSortedSet[T any](less func(a, b T) bool) *sortedSet[T] {
	tree := btree.NewG(treeDegree, less)
	return &sortedSet[T]{
		ReplaceOrInsert:      tree.ReplaceOrInsert,
		Delete:               tree.Delete,
		Len:                  tree.Len,
		Ascend:               tree.Ascend,
		AscendGreaterOrEqual: tree.AscendGreaterOrEqual,
		DescendLessOrEqual:   tree.DescendLessOrEqual,
	}
}

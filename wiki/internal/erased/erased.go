// Package erased gives the parts of the wiki what their store knows about erased commits. Their exported interfaces
// for a store cannot gain methods, so it is optional.
package erased

import "github.com/erwik/erwik/storage"

// Store is the part of [storage.Store] that knows about erased commits.
type Store interface {
	Erased() *storage.ErasedSet
	WatchErased(fn func()) (cancel func())
	WasErased(kind storage.Kind, path string, content []byte) (bool, error)
}

// Commits is any store.
type Commits interface {
	Commit(h storage.Hash) (*storage.Commit, error)
}

// In returns the erasures of a store. One that lacks the methods has none.
func In(store Commits) Store {
	if knows, ok := store.(Store); ok {
		return knows
	}
	return none{new(storage.ErasedSet)}
}

type none struct{ set *storage.ErasedSet }

func (n none) Erased() *storage.ErasedSet { return n.set }

func (none) WatchErased(func()) (cancel func()) { return func() {} }

func (none) WasErased(storage.Kind, string, []byte) (bool, error) { return false, nil }

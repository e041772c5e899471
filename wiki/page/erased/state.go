package erased

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"sync"

	"github.com/erwik/erwik/storage"
)

// State is the erased commits as of one moment.
type State struct {
	// Serial differs for each state of a tracker. It is for caches in memory.
	Serial uint64
	// Tag is equal for equal commits, also after a restart, and empty for none. It is for the caches of clients.
	Tag string

	set     *storage.ErasedSet
	summing sync.Mutex // guards sums
	sums    map[[sha256.Size]byte]bool
}

func tagOf(set *storage.ErasedSet) string {
	var all storage.Hash
	for h := range set.All() {
		subtle.XORBytes(all[:], all[:], h[:])
	}
	if all.IsZero() {
		return ""
	}
	sum := sha256.Sum256(all[:]) // so that it names no commit
	return "-" + hex.EncodeToString(sum[:8])
}

// IsEmpty reports whether nothing is erased.
func (s *State) IsEmpty() bool { return s.Tag == "" }

// Has reports whether a commit is erased.
func (s *State) Has(h storage.Hash) bool { return s.set.Has(h) }

// Count returns how many of some commits are erased.
func (s *State) Count(commits []storage.Hash) (n int) {
	for _, h := range commits {
		if s.Has(h) {
			n++
		}
	}
	return n
}

// TagOf returns Tag if erasures can change how some heads read, and otherwise "". A merge depends on ancestors too.
func (s *State) TagOf(heads []storage.Hash) string {
	if len(heads) > 1 || s.Count(heads) > 0 {
		return s.Tag
	}
	return ""
}

// ETag extends the entity tag of some heads by [State.TagOf].
func (s *State) ETag(etag string, heads []storage.Hash) string {
	tag := s.TagOf(heads)
	if tag == "" {
		return etag
	}
	return etag[:len(etag)-1] + tag + `"`
}

package storage

import (
	"sync"
	"unique"
)

// This file remembers who has made the commits that lists have read. An entry is dear to unpack, and a list by one
// author wants few of them.

const (
	// maxBylines is of how many of the newest arrivals the store remembers the byline, in 8 bytes each.
	maxBylines = 250_000
	// bylineBlock is for how many consecutive arrivals it makes room at once.
	bylineBlock = 500
)

// Byline is what a commit says of its maker.
type Byline struct {
	AuthorName     string
	CommitterEmail string // it can name a sender, or the kind of an edit
	IsImported     bool
}

// Byline returns that of a commit.
func (r Revision) Byline() Byline {
	return Byline{AuthorName: r.Author.Name, CommitterEmail: r.Committer.Email, IsImported: r.Import != ""}
}

// bylineTable has the bylines of some arrivals. They never change, so it cannot be outdated. It is safe for concurrent use.
type bylineTable struct {
	mu     sync.RWMutex
	blocks [maxBylines / bylineBlock]*bylines // a ring
}

// bylines are those of consecutive arrivals. An unknown byline has the zero handle.
type bylines struct {
	first uint64
	of    [bylineBlock]unique.Handle[Byline]
}

// placeOf returns the slot of an arrival in the ring, and the first arrival of its block. The caller holds the lock.
func (t *bylineTable) placeOf(arrival uint64) (slot **bylines, first uint64) {
	return &t.blocks[arrival%maxBylines/bylineBlock], arrival - arrival%bylineBlock
}

// add remembers the byline of a revision, unless newer arrivals have taken its place.
func (t *bylineTable) add(r Revision) {
	byline := unique.Make(r.Byline())
	t.mu.Lock()
	defer t.mu.Unlock()
	slot, first := t.placeOf(r.Arrival)
	if *slot == nil || (*slot).first < first {
		*slot = &bylines{first: first}
	}
	if (*slot).first == first {
		(*slot).of[r.Arrival-first] = byline
	}
}

func (t *bylineTable) get(arrival uint64) (byline unique.Handle[Byline], isKnown bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if slot, first := t.placeOf(arrival); *slot != nil && (*slot).first == first {
		byline = (*slot).of[arrival-first]
	}
	return byline, byline != unique.Handle[Byline]{}
}

// rejects returns a test of whether an arrival is known to have an unwanted byline. The test asks isWanted once for each
// byline, and is for one goroutine. If isWanted is nil, all are wanted.
func (t *bylineTable) rejects(isWanted func(Byline) bool) func(arrival uint64) bool {
	if isWanted == nil {
		return func(uint64) bool { return false }
	}
	verdicts := map[unique.Handle[Byline]]bool{}
	return func(arrival uint64) bool {
		byline, isKnown := t.get(arrival)
		if !isKnown {
			return false
		}
		isRejected, wasAsked := verdicts[byline]
		if !wasAsked {
			isRejected = !isWanted(byline.Value())
			verdicts[byline] = isRejected
		}
		return isRejected
	}
}

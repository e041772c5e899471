package search

import (
	"slices"
	"sync"

	"github.com/blevesearch/bleve/v2/index/scorch"
)

// nameCache has the page name of each document, since reading one costs more than scoring it.
// Segments are immutable, so only new ones are read.
type nameCache struct {
	mu       sync.Mutex
	segments []uint64 // their ids, in the order of the snapshot
	starts   []int    // of each in names
	names    []string
}

// of returns the names of a snapshot by document number. The caller must not change them.
func (c *nameCache) of(r *reader) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	segments := r.snapshot.Segments()
	if slices.EqualFunc(c.segments, segments, func(id uint64, s *scorch.SegmentSnapshot) bool { return id == s.Id() }) {
		return c.names
	}
	ids, starts, names := []uint64(nil), []int(nil), make([]string, 0, r.slots)
	for _, s := range segments {
		ids, starts = append(ids, s.Id()), append(starts, len(names))
		if at := slices.Index(c.segments, s.Id()); at >= 0 {
			names = append(names, c.names[c.starts[at]:][:s.FullSize()]...)
			continue
		}
		for doc := range uint64(s.FullSize()) {
			name, err := s.DocID(doc)
			r.ok(err)
			names = append(names, string(name))
		}
	}
	if r.err == nil {
		c.segments, c.starts, c.names = ids, starts, names
	}
	return names
}

// verdict is what the filter of a query has said about a document.
type verdict uint8

const (
	unasked verdict = iota
	allowed
	hidden
)

// restrict makes all later postings leave out the pages that visible refuses.
func (r *reader) restrict(visible func(path string) bool) {
	if visible != nil {
		r.visible, r.verdicts = visible, make([]verdict, r.slots)
	}
}

func (r *reader) sees(doc int) bool {
	if r.visible == nil {
		return true
	}
	if r.verdicts[doc] == unasked {
		if r.verdicts[doc] = hidden; r.visible(r.names[doc]) {
			r.verdicts[doc] = allowed
		}
	}
	return r.verdicts[doc] == allowed
}

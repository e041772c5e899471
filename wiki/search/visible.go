package search

import (
	"slices"
	"sync"

	"github.com/blevesearch/bleve/v2/index/scorch"
)

// documents has what a query must know of each, by document number.
type documents struct {
	names     []string
	languages []languages
	present   languages // those of any document
}

// nameCache has the name and languages of each document, since reading one costs more than scoring it.
// Segments are immutable, so only new ones are read.
type nameCache struct {
	mu       sync.Mutex
	segments []uint64 // their ids, in the order of the snapshot
	starts   []int    // of each in names
	documents
}

// of returns the documents of a snapshot. The caller must not change them.
func (c *nameCache) of(r *reader) documents {
	c.mu.Lock()
	defer c.mu.Unlock()
	segments := snapshotOf(r).Segments()
	if slices.EqualFunc(c.segments, segments, func(id uint64, s *scorch.SegmentSnapshot) bool { return id == s.Id() }) {
		return c.documents
	}
	ids, starts, names := []uint64(nil), []int(nil), make([]string, 0, r.slots)
	writtenIn := make([]languages, 0, r.slots)
	for _, s := range segments {
		ids, starts = append(ids, s.Id()), append(starts, len(names))
		if at := slices.Index(c.segments, s.Id()); at >= 0 {
			names = append(names, c.names[c.starts[at]:][:s.FullSize()]...)
			writtenIn = append(writtenIn, c.languages[c.starts[at]:][:s.FullSize()]...)
			continue
		}
		writtenIn = append(writtenIn, readLanguages(r, s)...)
		for doc := range uint64(s.FullSize()) {
			name, err := s.DocID(doc)
			r.ok(err)
			names = append(names, string(name))
		}
	}
	all := documents{names: names, languages: writtenIn}
	for _, set := range writtenIn {
		all.present |= set
	}
	if r.err == nil {
		c.segments, c.starts, c.documents = ids, starts, all
	}
	return all
}

// readLanguages returns those of each document in a segment. Deleted ones count, since an older snapshot may have them.
func readLanguages(r *reader, s *scorch.SegmentSnapshot) []languages {
	all := make([]languages, s.FullSize())
	dictionary, err := s.Segment().Dictionary(fieldLanguages)
	if !r.ok(err) {
		return all
	}
	for set := range (inAny | withAccents) + 1 {
		list, err := dictionary.PostingsList([]byte(set.term()), nil, nil)
		if !r.ok(err) {
			break
		}
		postings := list.Iterator(false, false, false, nil)
		for p, err := postings.Next(); r.ok(err) && p != nil; p, err = postings.Next() {
			all[p.Number()] = set
		}
	}
	return all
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

package search

import (
	"context"
	"errors"
	"slices"

	"github.com/blevesearch/bleve/v2/index/scorch"
	index "github.com/blevesearch/bleve_index_api"
	segment "github.com/blevesearch/scorch_segment_api/v2"
	zap "github.com/blevesearch/zapx/v17"
)

// reader reads one snapshot of the index. It keeps its first error for close, and yields nothing after it.
type reader struct {
	ctx      context.Context
	snapshot any // see snapshotOf
	pages    int
	slots    int // all document numbers are below it
	documents
	visible  func(path string) bool // nil: all pages
	verdicts []verdict              // of visible, by document number
	err      error

	dictionaries map[string][]segment.TermDictionary // by field
	cursors      []cursor                            // this and the following are buffers of postings
	term         []byte
	positions    []uint64
	ends         []uint64
}

func newReader(ctx context.Context, x *engine, names *nameCache) (*reader, error) {
	snapshot, err := x.Reader()
	if err != nil {
		return nil, err
	}
	r := &reader{ctx: ctx, snapshot: snapshot}
	r.dictionaries = make(map[string][]segment.TermDictionary)
	for _, s := range snapshotOf(r).Segments() {
		r.pages += int(s.Count())
		r.slots += int(s.FullSize())
	}
	r.documents = names.of(r)
	return r, nil
}

func (r *reader) close() error { return errors.Join(r.err, snapshotOf(r).Close()) }

func (r *reader) ok(err error) bool {
	if err != nil && r.err == nil {
		r.err = err
	}
	return r.err == nil
}

func (r *reader) has(field, term string) bool {
	for range r.postings(field, term) {
		return true
	}
	return false
}

// maxVariants bounds the words of the index for which a word of a query may stand, in each field.
const maxVariants = 2000

// withPrefix returns the first maxVariants terms of a field that begin with a prefix. bleve's own method opens each
// segment's dictionary again, in a goroutine, so it only gets the cases with too many terms.
func (r *reader) withPrefix(field, prefix string) (all []string) {
	from, to := []byte(prefix), []byte(prefix+"\xff") // UTF-8 lacks this byte
	for _, dictionary := range r.dictionariesOf(field) {
		terms := termsBetween(dictionary, from, to)
		for len(all) < maxVariants {
			entry, err := terms.Next()
			if !r.ok(err) || entry == nil {
				break
			}
			all = append(all, entry.Term)
		}
	}
	if len(all) == maxVariants {
		dict, err := snapshotOf(r).FieldDictPrefix(field, from)
		return r.terms(field, dict, err)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// termsBetween iterates over a range of terms, if possible without reading the postings of each to count them.
func termsBetween(dictionary segment.TermDictionary, from, to []byte) segment.DictionaryIterator {
	if usual, ok := dictionary.(*zap.Dictionary); ok {
		return usual.AutomatonIteratorOmitCount(nil, from, to)
	}
	return dictionary.AutomatonIterator(nil, from, to)
}

func (r *reader) similar(field, term string, distance int) []string {
	dict, err := snapshotOf(r).FieldDictFuzzy(field, term, distance, "")
	return r.terms(field, dict, err)
}

// terms reads up to maxVariants terms. Those of hidden pages do not count towards that limit.
func (r *reader) terms(field string, dict index.FieldDict, err error) (all []string) {
	if !r.ok(err) {
		return nil
	}
	defer dict.Close()
	for checked := 0; len(all) < maxVariants; {
		entry, err := dict.Next()
		if !r.ok(err) || entry == nil {
			break
		}
		if all = append(all, entry.Term); len(all) == maxVariants && r.visible != nil {
			checked += len(slices.DeleteFunc(all[checked:], func(term string) bool { return !r.has(field, term) }))
			all = all[:checked]
		}
	}
	return all
}

// segmentOf returns the index of the segment that has doc, and the document's number there.
func (r *reader) segmentOf(doc int) (at int, number uint64) {
	segments := snapshotOf(r).Segments()
	for doc >= int(segments[at].FullSize()) {
		doc -= int(segments[at].FullSize())
		at++
	}
	return at, uint64(doc)
}

// packedShown returns the field Shown of a document.
func (r *reader) packedShown(doc int) (packed []byte) {
	at, number := r.segmentOf(doc)
	r.ok(snapshotOf(r).Segments()[at].VisitDocument(number, func(field string, _ byte, value []byte, _ []uint64) bool {
		if field == fieldShown {
			packed = slices.Clone(value)
		}
		return true
	}))
	return packed
}

// snapshotOf returns the snapshot that r reads. If a field or method named its type, each package that uses an Index
// would compile the generic types of bleve again.
func snapshotOf(r *reader) *scorch.IndexSnapshot { return r.snapshot.(*scorch.IndexSnapshot) }

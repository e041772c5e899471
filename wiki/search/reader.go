package search

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/index/scorch"
	index "github.com/blevesearch/bleve_index_api"
)

// reader reads one snapshot of the index. It keeps its first error for close, and yields nothing after it.
type reader struct {
	ctx      context.Context
	snapshot *scorch.IndexSnapshot
	pages    int
	slots    int                    // all document numbers are below it
	names    []string               // by document number
	visible  func(path string) bool // nil: all pages
	verdicts []verdict              // of visible, by document number
	err      error
}

func newReader(ctx context.Context, x bleve.Index, names *nameCache) (*reader, error) {
	inner, err := x.Advanced()
	if err != nil {
		return nil, err
	}
	snapshot, err := inner.Reader()
	if err != nil {
		return nil, err
	}
	r := &reader{ctx: ctx, snapshot: snapshot.(*scorch.IndexSnapshot)}
	for _, s := range r.snapshot.Segments() {
		r.pages += int(s.Count())
		r.slots += int(s.FullSize())
	}
	r.names = names.of(r)
	return r, nil
}

func (r *reader) close() error { return errors.Join(r.err, r.snapshot.Close()) }

func (r *reader) ok(err error) bool {
	r.err = cmp.Or(r.err, err)
	return r.err == nil
}

// posting says how often a field of a document has a term or phrase.
type posting struct {
	doc           int
	count, length float32 // length: words of the field
}

func postingOf(d *index.TermFieldDoc, count int) posting {
	return posting{int(d.ID.Value()), float32(count), float32(1 / (d.Norm * d.Norm))}
}

// postings yields the visible documents that have terms one after the other.
func (r *reader) postings(field string, terms ...string) iter.Seq[posting] {
	return func(yield func(posting) bool) {
		lists := make([]index.TermFieldReader, len(terms))
		for i, term := range terms {
			list, err := r.snapshot.TermFieldReader(r.ctx, []byte(term), field, true, true, len(terms) > 1)
			if !r.ok(err) {
				return
			}
			defer list.Close()
			if lists[i] = list; list.Count() == 0 || !r.ok(r.ctx.Err()) {
				return
			}
		}
		switch len(lists) {
		case 0:
		case 1:
			for buffer := new(index.TermFieldDoc); ; {
				d, err := lists[0].Next(buffer.Reset())
				if !r.ok(err) || d == nil {
					return
				}
				if p := postingOf(d, int(d.Freq)); r.sees(p.doc) && !yield(p) {
					return
				}
			}
		default:
			r.intersect(lists, yield)
		}
	}
}

// intersect yields the documents in which the terms of the lists are adjacent.
func (r *reader) intersect(lists []index.TermFieldReader, yield func(posting) bool) {
	at := make([]index.TermFieldDoc, len(lists))
	for next, agreed, i := uint64(0), 0, 0; ; i = (i + 1) % len(lists) {
		if len(at[i].ID) == 0 || at[i].ID.Value() < next {
			if d, err := lists[i].Advance(index.NewIndexInternalID(nil, next), at[i].Reset()); !r.ok(err) || d == nil {
				return
			}
		}
		if doc := at[i].ID.Value(); doc > next {
			next, agreed = doc, 0
		}
		if agreed++; agreed == len(lists) {
			if count := countPhrases(at); count > 0 && r.sees(int(next)) && !yield(postingOf(&at[0], count)) {
				return
			}
			next, agreed = next+1, 0
		}
	}
}

func countPhrases(terms []index.TermFieldDoc) (count int) {
	byPosition := func(v *index.TermFieldVector, position uint64) int { return cmp.Compare(v.Pos, position) }
	for _, first := range terms[0].Vectors {
		found := true
		for i := 1; i < len(terms) && found; i++ {
			_, found = slices.BinarySearchFunc(terms[i].Vectors, first.Pos+uint64(i), byPosition)
		}
		if found {
			count++
		}
	}
	return count
}

func (r *reader) has(field, term string) bool {
	for range r.postings(field, term) {
		return true
	}
	return false
}

// maxVariants bounds the words of the index for which a word of a query may stand, in each field.
const maxVariants = 2000

func (r *reader) withPrefix(field, prefix string) []string {
	dict, err := r.snapshot.FieldDictPrefix(field, []byte(prefix))
	return r.terms(field, dict, err)
}

func (r *reader) similar(field, term string, distance int) []string {
	dict, err := r.snapshot.FieldDictFuzzy(field, term, distance, "")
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

// shown returns the field Shown of a page.
func (r *reader) shown(name string) (text string) {
	if d, err := r.snapshot.Document(name); r.ok(err) && d != nil {
		d.VisitFields(func(f index.Field) {
			if f.Name() == fieldShown {
				text = string(f.Value())
			}
		})
	}
	return text
}

package search

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/blevesearch/bleve/v2"

	"github.com/erwik/erwik/wiki/page"
)

const (
	// MaxFound is how many results of a query can be reached.
	MaxFound = 10_000
	// fewMatches is how many pages must have all words of a question for partial matches to be left out.
	fewMatches = 10
)

// Result is a page that was found.
type Result struct {
	Name    page.Name `json:"path"`
	Title   string    `json:"title"`
	Snippet string    `json:"snippet"` // escaped HTML, with <mark>
}

// Search returns the pages that match a query, the best first, after the first skip ones. Total is how
// many match. See the package comment for the language. Errors: [ErrTooLong], [ErrRebuilding].
func (x *Index) Search(ctx context.Context, text string, skip, limit int) (results []Result, total int, err error) {
	return x.SearchVisible(ctx, text, skip, limit, nil)
}

// SearchVisible is [Index.Search] among the pages that visible accepts; nil accepts all. The words of other pages affect
// neither results, order, total nor the fallback to similar words. Only the size of the wiki and its average page length
// still enter the scores. visible gets the name of each candidate at most once, in the caller's goroutine.
func (x *Index) SearchVisible(
	ctx context.Context, text string, skip, limit int, visible func(path string) bool,
) (results []Result, total int, err error) {
	q, err := parse(text)
	if err != nil || len(q.parts) == 0 || skip >= MaxFound {
		return nil, 0, err
	}
	err = x.use(func(index bleve.Index) (err error) {
		r, err := newReader(ctx, index, &x.names)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, r.close()) }()
		s := &scorer{reader: r, usualText: x.usualText(r), marks: map[string]int{}, frequency: make(scores, r.slots)}
		r.restrict(visible) // after usualText, which all readers share
		hits := s.find(q)
		total = len(hits)
		marker := newMarker(q, s.marks)
		for _, h := range r.best(hits, skip, limit) {
			name := page.Name(r.names[h.doc])
			if x.pages.IsLive(name) { // the index may be a moment behind
				title, text, _ := strings.Cut(r.shown(h.doc), "\n")
				results = append(results, Result{name, title, marker.snippet(text)})
			} else if _, err := x.pages.Page(ctx, name); err != nil { // IsLive hides errors
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, 0, fmt.Errorf("search %.80q: %w", text, err)
	}
	return results, total, nil
}

// textLength is the average length of the texts, when the index had a number of pages.
type textLength struct {
	pages   int
	average float32
}

// usualText returns the average length of a text. It is measured again when a twentieth of the pages has come or gone.
func (x *Index) usualText(r *reader) float32 {
	if known := x.length.Load(); known != nil && 20*max(r.pages-known.pages, known.pages-r.pages) < r.pages {
		return known.average
	}
	sum := 1.0
	for p := range r.postings(fieldText, everyPage) {
		sum += float64(p.length)
	}
	measured := &textLength{r.pages, float32(sum) / float32(max(r.pages, 1))}
	if r.err == nil {
		x.length.Store(measured)
	}
	return measured.average
}

// hit is a document that passes the filters, phrases and exclusions of a query.
type hit struct {
	doc   int
	score float32
	words int // how many words of the query it has
}

// find returns the pages that match a query, in no order.
func (s *scorer) find(q query) []hit {
	hits, words := s.gather(q)
	withAllWords := func(hits []hit) []hit {
		return slices.DeleteFunc(slices.Clone(hits), func(h hit) bool { return h.words < words })
	}
	complete := withAllWords(hits)
	if len(complete) == 0 && words > 0 && !q.question {
		s.typos = true // a typo may be a word of another page
		similar, _ := s.gather(q)
		complete = withAllWords(similar)
	}
	quoted := false
	if literal := q.literal(); len(q.parts) > 1 && len(literal) > 1 && len(complete) > 0 {
		found := make(scores, s.slots)
		s.addPhrase(found, literal)
		rarity := s.rarity(found)
		for i, h := range complete {
			complete[i].score += literalWeight * rarity * found[h.doc]
			quoted = quoted || found[h.doc] > 0
		}
	}
	if len(complete) == 0 || q.question && !quoted && len(complete) < fewMatches {
		return hits
	}
	return complete
}

// gather returns the pages with at least one word of a query, and how many words it has.
func (s *scorer) gather(q query) (hits []hit, words int) {
	sum, had, out := make(scores, s.slots), make([]uint8, s.slots), make([]bool, s.slots)
	for i, p := range q.parts {
		s.part = i
		found := s.score(p)
		weight, isWord, counts := s.rarity(found), p.isWord(), p.isWord() && !p.filler
		if p.filler {
			weight *= fillerWeight
		} else if counts {
			words++
		}
		for doc, score := range found {
			if !isWord && (score > 0) == p.not {
				out[doc] = true
			}
			if sum[doc] += weight * score; counts && score > 0 {
				had[doc]++
			}
		}
	}
	if words == 0 {
		for p := range s.postings(fieldText, everyPage) {
			had[p.doc] = 1
		}
	}
	hits = make([]hit, 0, len(had)-bytes.Count(had, []byte{0}))
	for doc, count := range had {
		if count > 0 && !out[doc] {
			coverage := float32(1+count) / float32(1+words)
			hits = append(hits, hit{doc: doc, score: sum[doc] * coverage, words: int(count)})
		}
	}
	return hits, words
}

// best returns one page of hits: by score, then by name. It overwrites hits.
func (r *reader) best(hits []hit, skip, limit int) []hit {
	end := min(skip+limit, len(hits))
	if skip >= end {
		return nil
	}
	order := func(a, b hit) int {
		if a.score != b.score {
			return cmp.Compare(b.score, a.score)
		}
		return strings.Compare(r.names[a.doc], r.names[b.doc])
	}
	top := hits[:end] // these are sorted; candidates gather behind them
	slices.SortFunc(top, order)
	for _, h := range hits[end:] {
		if order(h, top[end-1]) > 0 {
			continue
		}
		if top = append(top, h); len(top) == 2*end {
			slices.SortFunc(top, order)
			top = top[:end]
		}
	}
	slices.SortFunc(top, order)
	return top[skip:end]
}

package search

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// MaxFound is how many results of a query can be reached.
	MaxFound = 10_000
	// fewMatches is how many pages must have all words of a question for partial matches to be left out.
	fewMatches = 10
)

// Query asks for one part of the pages that match a text. See the package comment for its language.
type Query struct {
	Text        string
	Skip, Limit int
	// Visible accepts the pages among which to search; nil accepts all. The words of other pages affect neither results,
	// order, total nor the fallback to similar words. Only the size of the wiki and its average page length still enter
	// the scores. It gets the name of each candidate at most once, in the caller's goroutine.
	Visible func(path string) bool
	// Archived, if not nil, names the pages that are marked, and stand behind all others.
	Archived func(path string) bool
}

// Search returns the pages that match a query, the best first. It tells which are guesses, and where in its page each
// was found. Errors: [ErrTooLong], [ErrRebuilding].
func (x *Index) Search(ctx context.Context, query Query) (api.SearchResponse, error) {
	found := api.SearchResponse{List: api.ListOf([]api.SearchHit{}, "")}
	q, err := parse(query.Text)
	if err != nil || len(q.parts) == 0 || query.Skip >= MaxFound {
		return found, err
	}
	found.Outdated = !x.catchUp(ctx)
	err = x.read(ctx, func(r *reader) error {
		s := x.newScorer(r, query.Visible)
		hits := s.find(q)
		guessed := s.guessesAmong(q, hits)
		found.Total, found.Guesses = len(hits), guessed.report
		marker := newMarker(q, s.marks, s.phrases...)
		for i := 0; query.Archived != nil && i < len(hits); i++ {
			hits[i].archived = query.Archived(r.names[hits[i].doc])
		}
		listed := r.best(hits, query.Skip, query.Limit)
		found.Items = slices.Grow(found.Items, len(listed))
		for _, h := range listed {
			p, err := x.pages.Page(ctx, page.Name(r.names[h.doc]))
			if err != nil {
				return err
			}
			if !p.Live { // the index is a moment behind
				continue
			}
			now, err := x.shownOf(ctx, p, r.packedShown(int(h.doc)))
			if err != nil {
				return err
			}
			snippet, address := marker.excerpt(p.Name, now)
			found.Items = append(found.Items, api.SearchHit{
				Path: string(p.Name), Title: now.title, Snippet: snippet,
				URL: address, Lacks: guessed.explain(h, p.Name.Title(), now.title, now.text), Archived: h.archived,
			})
		}
		x.scratches.Put(s.scratch)
		return nil
	})
	if err != nil {
		return api.SearchResponse{}, fmt.Errorf("search %.80q: %w", query.Text, err)
	}
	return found, nil
}

// HasPhrase reports whether the search for a phrase would find it in a page with some source. It needs no index.
func (x *Index) HasPhrase(ctx context.Context, source []byte, phrase string) bool {
	text := string(source)
	if outline, err := x.markdown.Outline(ctx, source); err == nil {
		text = outline.Title + "\n" + plainText(outline)
	}
	terms := folded(phrase)
	return terms != "" && strings.Contains(" "+folded(text)+" ", " "+terms+" ")
}

// textLength is the average length of the texts, when the index had a number of pages.
type textLength struct {
	pages   int
	average float32
}

// usualText returns the average length of a text. It is measured again when a twentieth of the pages has come or gone.
func (x *core) usualText(r *reader) float32 {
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

// hit is a document that passes the filters, phrases and exclusions of a query. A common word has one for most pages,
// and the compiler keeps a struct in registers only if it has at most four fields.
type hit struct {
	lacks    uint64 // see tally
	doc      int32
	complete bool // it has all words of the query, or similar ones
	rank
}

// rank is what orders hits.
type rank struct {
	score    float32
	exact    uint8 // how many of the words it has as they were typed, if it is complete
	archived bool
}

// compare is negative if a comes first: archived ones last, the exact ones first, then by score.
func (a rank) compare(b rank) int {
	switch {
	case a.archived && !b.archived:
		return 1
	case b.archived && !a.archived:
		return -1
	case a.exact != b.exact:
		return cmp.Compare(b.exact, a.exact)
	}
	return cmp.Compare(b.score, a.score)
}

// find returns the pages that match a query, in no order.
func (s *scorer) find(q query) []hit {
	hits, words := s.gather(q)
	complete := countComplete(hits)
	if complete == 0 && words > 0 && !q.question && !q.runOn {
		if s.strict {
			return nil
		}
		s.typos = true // a typo may be a word of another page
		partial, spellings := slices.Clone(hits), s.spellings
		hits, _ = s.gather(q)
		complete = countComplete(hits)
		if complete == 0 {
			hits, s.spellings = partial, spellings
		}
	}
	if complete == 0 {
		return hits
	}
	quoted := s.preferLiteral(q, hits)
	if complete < fewMatches && (q.runOn || q.question && !quoted) {
		return hits
	}
	return slices.DeleteFunc(hits, func(h hit) bool { return !h.complete })
}

func countComplete(hits []hit) (count int) {
	for _, h := range hits {
		if h.complete {
			count++
		}
	}
	return count
}

// preferLiteral raises the complete hits that have the whole query as a phrase, and reports whether there are any.
func (s *scorer) preferLiteral(q query, hits []hit) (quoted bool) {
	literal := q.literal()
	if len(q.parts) < 2 || len(literal) < 2 {
		return false
	}
	found := s.newScores()
	defer s.release(found)
	s.addPhrase(found, literal)
	rarity := s.rarity(found)
	for i, h := range hits {
		if h.complete && found[h.doc] > 0 {
			hits[i].score += literalWeight * rarity * found[h.doc]
			quoted = true
		}
	}
	return quoted
}

// tally is what the parts of a query have found in a document.
type tally struct {
	lacks uint64 // a bit for each word that it has in none of its forms, though it may have a similar one
	score float32
	words float32 // how many words it has; one of which it has some pieces counts partly
	exact uint8
	out   bool // a filter, phrase or exclusion leaves it out
}

// gather returns the pages with at least one word of a query, and how many words it has. It overwrites the last hits.
func (s *scorer) gather(q query) (hits []hit, words int) {
	tallies := s.newTallies()
	s.spellings = nil
	for i, p := range q.parts {
		s.part = i
		if p.isWord() && !p.filler {
			words++
		}
		if len(p.pieces) > 0 {
			s.tallyPieces(tallies, p)
			continue
		}
		s.resetExact()
		s.tallyPart(tallies, p)
		if p.isWord() && !q.question { // a question has its words in whatever form its grammar needs
			s.tallyExact(tallies, p)
		}
	}
	if words == 0 {
		for p := range s.postings(fieldText, everyPage) {
			tallies[p.doc].words = 1
		}
	}
	hits = s.hits[:0]
	for doc := range tallies {
		t := &tallies[doc]
		if t.words == 0 || t.out {
			continue
		}
		coverage := (1 + t.words) / float32(1+words)
		h := hit{doc: int32(doc), lacks: t.lacks, complete: t.words >= float32(words)}
		h.score = t.score * coverage
		if h.complete {
			h.exact = t.exact
		}
		hits = append(hits, h)
	}
	s.hits = hits
	return hits, words
}

func (s *scorer) tallyPart(tallies []tally, p part) {
	found := s.score(p)
	defer s.release(found)
	weight, isWord := s.rarity(found), p.isWord()
	if p.filler {
		weight *= fillerWeight
	}
	counts, bit := float32(0), uint64(0)
	if isWord && !p.filler {
		counts, bit = 1, 1<<s.part
	}
	tallies = tallies[:len(found)]
	for doc, score := range found { // without a branch that the processor could not predict
		tallies[doc].score += weight * score
		tallies[doc].words += counts * float32(isPositive(score))
		tallies[doc].lacks |= bit * uint64(1-isPositive(score))
	}
	if isWord {
		return
	}
	for doc, score := range found {
		if (score > 0) == p.not {
			tallies[doc].out = true
		}
	}
}

// best returns one page of hits, by their rank and then by name. It overwrites hits.
func (r *reader) best(hits []hit, skip, limit int) []hit {
	end := min(skip+limit, len(hits))
	if skip >= end {
		return nil
	}
	order := func(a, b hit) int {
		if byRank := a.compare(b.rank); byRank != 0 {
			return byRank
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

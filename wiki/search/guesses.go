package search

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// A hit that lacks a word of the query is a guess: it has a similar word in its place, or nothing. This file finds
// similar words, and tells the reader what a search has guessed.

// maxSpellings is how many similar words are named for one word of a query.
const maxSpellings = 3

// spelling is a word of the index that has counted for a part of the query, because it is similar.
type spelling struct {
	part int
	term string
}

// addSimilar scores the documents with a word that differs from word in up to distance letters.
func (s *scorer) addSimilar(found scores, word string, distance int) {
	similar := s.newScores()
	defer s.release(similar)
	if s.spellings == nil {
		s.spellings = map[spelling]bool{}
	}
	for _, f := range scoredFields {
		var variants []variant
		for _, term := range s.similar(f.name, word, distance) {
			variants = append(variants, variant{terms: []string{term}, weight: typoWeight})
			s.spellings[spelling{s.part, term}] = true
		}
		s.addField(similar, f, variants...)
	}
	for doc, score := range similar {
		if score > 0 && found[doc] == 0 {
			s.tallies[doc].lacks |= 1 << s.part
		}
		found[doc] += score
	}
}

// guesses builds the report on the guesses of a search.
type guesses struct {
	query
	spellings map[spelling]bool
	report    *api.SearchGuesses // nil if no hit is a guess
}

// guessesAmong counts the guesses. [guesses.explain] adds the words.
func (s *scorer) guessesAmong(q query, hits []hit) guesses {
	g := guesses{query: q, spellings: s.spellings}
	total := 0
	for _, h := range hits {
		if h.lacks != 0 {
			total++
		}
	}
	if total > 0 {
		g.report = &api.SearchGuesses{Total: total}
	}
	return g
}

// explain returns the words that h lacks, and reports what its texts have in their place. It names no word from the
// index, which also has those of closed pages, and for a moment those that were removed or erased.
func (g guesses) explain(h hit, texts ...string) (lacks []string) {
	for number, p := range g.parts {
		if h.lacks&(1<<number) == 0 {
			continue
		}
		lacks = append(lacks, p.value)
		if similar := g.similarIn(texts, number); similar != "" {
			g.noteChange(p.value, similar)
		} else if !slices.Contains(g.report.Dropped, p.value) {
			g.report.Dropped = append(g.report.Dropped, p.value)
		}
	}
	return lacks
}

// similarIn returns the first word of texts that has counted for a part, or "".
func (g guesses) similarIn(texts []string, part int) string {
	if len(g.spellings) == 0 {
		return ""
	}
	for _, text := range texts {
		for w := range words(text) {
			if word := text[w.from:min(w.to, w.from+2*maxWord)]; g.spellings[spelling{part, fold(word)}] {
				return strings.ToValidUTF8(word, "")
			}
		}
	}
	return ""
}

func (g guesses) noteChange(word, to string) {
	at := slices.IndexFunc(g.report.Changed, func(c api.ChangedWord) bool { return c.Word == word })
	if at < 0 {
		at = len(g.report.Changed)
		g.report.Changed = append(g.report.Changed, api.ChangedWord{Word: word})
	}
	changed := &g.report.Changed[at]
	isKnown := slices.ContainsFunc(changed.To, func(known string) bool { return fold(known) == fold(to) })
	if !isKnown && len(changed.To) < maxSpellings {
		changed.To = append(changed.To, to)
	}
}

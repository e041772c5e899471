package search

import "strings"

// This file decides which pages come first for having a word as it was typed. In English pages, the other forms of an
// English word count as well, so that the page "Backups" is not behind each mention of "backup".

// exactness is the set of ways in which a document has a word.
type exactness uint8

const (
	asTyped exactness = 1 << iota
	asEnglishForm
)

func (s *scorer) resetExact() {
	clear(s.exact)
	s.typed, s.typedInEnglish = 0, 0
}

func (s *scorer) noteTyped(doc int) {
	s.exact[doc] |= asTyped
	s.typed++
	if s.languages[doc]&inEnglish != 0 {
		s.typedInEnglish++
	}
}

func (s *scorer) noteEnglishForm(doc int) {
	if s.languages[doc]&inEnglish != 0 {
		s.exact[doc] |= asEnglishForm
	}
}

// tallyExact counts the word that was just scored for the documents that have it exactly.
func (s *scorer) tallyExact(tallies []tally, word part) {
	accepted := asTyped
	if isEnglish := s.typed == 0 || 2*s.typedInEnglish > s.typed; isEnglish {
		accepted |= asEnglishForm
	}
	needsAccents := strings.ContainsFunc(word.value, isAccented)
	for doc, ways := range s.exact {
		if needsAccents && s.languages[doc]&withAccents == 0 {
			continue
		}
		tallies[doc].exact += uint8(isPositive(float32(ways & accepted)))
	}
}

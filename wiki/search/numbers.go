package search

import "strings"

// A number is found without the letters before it: 2.14.3 in v2.14.3, and 9001 in ISO9001.

const (
	// lettersBefore is short, because a query visits each beginning of a word that it matches.
	lettersBefore = "[a-z]{1,3}"
	// minNumber is how many digits a number needs if it is a whole part of a query. 3 should not find each mp3.
	minNumber = 3
)

// addAfterLetters scores the documents that have p directly after letters, if p begins with a number. In quotes or
// after a minus, a number counts only as it was typed.
func (s *scorer) addAfterLetters(found scores, p part) {
	if !p.isWord() || strings.TrimLeft(p.terms[0], "0123456789") != "" {
		return
	}
	number, rest := p.terms[0], p.terms[1:]
	if len(rest) == 0 && len(number) < minNumber {
		return
	}
	for _, f := range scoredFields {
		var spellings []variant
		dict, err := snapshotOf(s.reader).FieldDictRegexp(f.name, lettersBefore+number)
		for _, word := range s.terms(f.name, dict, err) {
			terms := append([]string{word}, rest...)
			spellings = append(spellings, variant{terms: terms, weight: partWeight})
			s.phrases = append(s.phrases, run{terms, 1 << s.part})
		}
		s.addField(found, f, spellings...)
	}
}

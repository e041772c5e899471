package search

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// A word is found with and without its hyphens. The text fields have Wi-Fi as the two words wi and fi. The field of
// parts adds "=wifi=2": the joined form, and where it is cut. So a query for wifi learns which phrase to look for, and in
// which pages, and therapist does not find "the rapist".

const (
	joinedSign = "="
	maxJoined  = 4 // words of one joined form
)

// isHyphen reports whether two neighboring words of a text may also be written as one. 401(k) may, but not 1-2.
func isHyphen(text string, left, right span) bool {
	endsInDigit, beginsWithDigit := isDigit(text[left.to-1]), isDigit(text[right.from])
	switch text[left.to:right.from] {
	case "-", "\u2010", "\u2011":
		return !(endsInDigit && beginsWithDigit) && !isSpaceless(text[left.from:]) && !isSpaceless(text[right.from:])
	case "(":
		return endsInDigit && !beginsWithDigit && !isSpaceless(text[right.from:])
	}
	return false
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// joinedForms collects the terms for the hyphenated words of a page.
type joinedForms struct {
	terms map[string]bool
	run   []string // the folded words up to the last hyphen and the one behind it
	end   int      // of the last of them
}

// add notes the hyphen between two words of a text. Each pair counts, and each beginning of a longer word, so that email
// finds E-Mail-Adresse, and uptodate finds up-to-date.
func (j *joinedForms) add(text string, left, right span) {
	if len(j.terms) >= maxParts {
		return
	}
	if j.terms == nil {
		j.terms = map[string]bool{}
	}
	if j.end != left.to {
		j.run = append(j.run[:0], folded(text[left.from:left.to]))
	}
	j.run = append(j.run, folded(text[right.from:right.to]))
	j.end = right.to
	j.terms[joinedTerm(j.run[len(j.run)-2:])] = true
	if len(j.run) > 2 && len(j.run) <= maxJoined {
		j.terms[joinedTerm(j.run)] = true
	}
}

// joinedTermsOf returns the terms for the hyphenated words of some texts.
func joinedTermsOf(texts ...string) []string {
	var forms joinedForms
	for _, text := range texts {
		for line := range strings.Lines(text) {
			if !strings.ContainsAny(line, "-(") && !strings.Contains(line, "\u2010") && !strings.Contains(line, "\u2011") {
				continue
			}
			forms.end = 0
			var last span
			for w := range words(line) {
				if last.to > 0 && isHyphen(line, last, w) {
					forms.add(line, last, w)
				}
				last = w
			}
		}
	}
	return slices.Collect(maps.Keys(forms.terms))
}

func joinedTerm(words []string) string {
	term := joinedSign + strings.Join(words, "")
	for _, word := range words[:len(words)-1] {
		term += joinedSign + strconv.Itoa(len(word))
	}
	return term
}

// cutJoinedTerm reverses joinedTerm.
func cutJoinedTerm(term string) (joined string, words []string) {
	joined, lengths, _ := strings.Cut(term[len(joinedSign):], joinedSign)
	rest := joined
	for number := range strings.SplitSeq(lengths, joinedSign) {
		length, err := strconv.Atoi(number)
		if err != nil || length <= 0 || length >= len(rest) {
			break
		}
		words = append(words, rest[:length])
		rest = rest[length:]
	}
	return joined, append(words, rest)
}

// isHyphenated reports whether a part is one word with hyphens. In quotes, it counts only as it was typed.
func (p part) isHyphenated() bool {
	if !p.isWord() || p.filler || len(p.terms) < 2 {
		return false
	}
	spans := slices.Collect(words(p.value))
	for i := 1; i < len(spans); i++ {
		if !isHyphen(p.value, spans[i-1], spans[i]) {
			return false
		}
	}
	return true
}

// addHyphenated scores a word that was typed with hyphens.
func (s *scorer) addHyphenated(found scores, p part) {
	joined := strings.Join(p.terms, "")
	forms := formsOf(part{value: joined, terms: []string{joined}}, s.present)
	spellings := append(s.withHyphens(forms, p.terms), variant{terms: p.terms, weight: 1})
	for _, f := range scoredFields {
		asOneWord := slices.DeleteFunc(s.variants(f.name, forms), variant.isOnlyPrefix) // co-op is not cooperation
		s.addField(found, f, append(asOneWord, spellings...)...)
	}
}

func (v variant) isOnlyPrefix() bool { return v.weight == prefixWeight && v.formIn == 0 }

// withHyphens returns the phrases by which pages spell the forms of a word with hyphens, except for the typed one.
func (s *scorer) withHyphens(forms forms, typed []string) (all []variant) {
	if len(forms.word) < 2 {
		return nil
	}
	for _, term := range s.withPrefix(fieldParts, joinedSign+stemPrefix(forms.word, forms.englishStem)) {
		joined, words := cutJoinedTerm(term)
		if len(words[0]) >= len(forms.word) || slices.Equal(words, typed) { // those are found anyway
			continue
		}
		v, counts := variant{weight: 1}, true
		if joined != forms.word {
			v, counts = forms.judge(joined)
		}
		if !counts || v.isOnlyPrefix() {
			continue
		}
		v.terms, v.only = words, map[int]bool{}
		for p := range s.postings(fieldParts, term) {
			v.only[p.doc] = true
		}
		if len(v.only) > 0 {
			all = append(all, v)
			s.phrases = append(s.phrases, run{words, 1 << s.part})
		}
	}
	return all
}

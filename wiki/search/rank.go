package search

import (
	"math"
	"slices"
	"strings"
	"unicode/utf8"
)

// Pages are ranked by BM25 (Robertson and Zaragoza, "The Probabilistic Relevance Framework: BM25 and
// Beyond", 2009), summed over weighted fields. bleve's own scorer would give each form of a word its own
// rarity, so that the oddest form wins; here they count as one term.
const (
	saturation = 1.2  // k1
	lengthBias = 0.75 // b
)

// scoredField is a field in which words are searched.
type scoredField struct {
	name   string
	weight float32
	usual  float32 // length in words; 0: the average of the index
}

var scoredFields = []scoredField{{fieldName, 2, 2}, {fieldTitle, 1.5, 4}, {fieldHeadings, 0.7, 20}, {fieldText, 1, 0}}

// What counts for one occurrence of a word of the query.
const (
	sameStemWeight = 0.8
	prefixWeight   = 0.3
	typoWeight     = 0.3
	partWeight     = 0.3 // of a longer word
	tagWeight      = 1.5
	fillerWeight   = 0.2
	symbolWeight   = 2 // with the same symbols, in addition
	literalWeight  = 1 // the whole query as a phrase, in addition
)

// scores has a number for each document; 0 means no match.
type scores []float32

func (s scores) matches() (count int) {
	for _, score := range s {
		count += isPositive(score)
	}
	return count
}

// isPositive returns 1 for a score above zero, and 0 for zero.
func isPositive(score float32) int { return int(-math.Float32bits(score) >> 31) }

// scorer scores the parts of one query.
type scorer struct {
	*reader
	*scratch
	usualText float32
	typos     bool              // similar words count
	marks     map[string]int    // words of the index that have matched, with the number of their part
	phrases   []run             // hyphenated words that have matched
	spellings map[spelling]bool // similar words that have counted
	part      int
	// typed counts the fields that have the current part as it was typed, and typedInEnglish those of English pages.
	typed, typedInEnglish int
	// strict rules out similar words, and partial matches of a short query. Long documents would nearly always have some.
	strict bool
}

// rarity is the inverse document frequency.
func (s *scorer) rarity(found scores) float32 {
	n := float64(found.matches())
	return float32(math.Log(1 + (float64(s.pages)-n+0.5)/(n+0.5)))
}

// score returns how well each document matches a part, before its rarity counts.
func (s *scorer) score(p part) scores {
	found, tag := s.newScores(), fold(strings.TrimPrefix(p.value, "#"))
	s.addAfterLetters(found, p) // first, so that a number that it finds is not taken for a typo
	switch {
	case p.filter == "tag", p.hash && (p.not || s.has(fieldTags, tag)): // without such a tag, #shop is a word
		s.add(found, 1, fieldTags, tag)
	case p.filter == "in":
		folder := strings.Trim(p.value, "/")
		s.add(found, 1, fieldFolders, strings.ToLower(folder))
		s.add(found, 1, fieldID, folder) // the page at the top of the section
	case p.filter == "by":
		s.add(found, 1, fieldAuthor, p.terms...)
	case p.isHyphenated():
		s.addHyphenated(found, p)
	case p.phrase || p.not || p.filler || len(p.terms) > 1:
		s.addPhrase(found, p.terms)
	default:
		s.addWord(found, formsOf(p, s.present))
	}
	if p.symbol != "" {
		s.applySymbol(found, p)
	}
	return found
}

// applySymbol prefers the pages that spell a part with the same symbols.
func (s *scorer) applySymbol(found scores, p part) {
	spelled := s.newScores()
	defer s.release(spelled)
	s.add(spelled, symbolWeight, fieldParts, p.symbol)
	isOption := p.symbol[0] == '-'
	isName := !isOption && (p.not || p.symbol[0] != '.' && spelled.matches() > 0) // C++ is not C, but .pdf is in plan.pdf
	for doc := range found {
		switch {
		case p.not && isOption && spelled[doc] > 0, isName && spelled[doc] == 0: // a page with -D is what a pasted command means
			found[doc] = 0
		case found[doc] > 0:
			found[doc] += spelled[doc]
		}
	}
}

// add gives the same score to each document with the terms.
func (s *scorer) add(found scores, score float32, field string, terms ...string) {
	for p := range s.postings(field, terms...) {
		found[p.doc] += score
		s.noteTyped(p.doc)
	}
}

// variant is a term or phrase of the index that counts for a part of the query.
type variant struct {
	terms  []string
	weight float32      // in any page; 1 if it was typed
	formIn languages    // in pages of these, it has sameStemWeight
	only   map[int]bool // the documents in which a phrase has hyphens; nil for other variants
}

// mark has snippets show some terms for the current part.
func (s *scorer) mark(terms ...string) {
	for _, term := range terms {
		if _, known := s.marks[term]; !known {
			s.marks[term] = s.part
		}
	}
}

func (s *scorer) addField(found scores, f scoredField, variants ...variant) {
	if f.usual == 0 {
		f.usual = s.usualText
	}
	perWord := lengthBias / f.usual
	for _, v := range variants {
		counts := v.weight > 0
		for p := range s.postings(f.name, v.terms...) {
			weight, writtenIn := v.weight, s.languages[p.doc]
			if writtenIn&v.formIn != 0 {
				weight, counts = sameStemWeight, true
			}
			if weight == 0 || v.only != nil && !v.only[p.doc] {
				continue
			}
			if v.weight == 1 {
				s.noteTyped(p.doc)
			} else if v.weight > 0 {
				s.noteEnglishForm(p.doc)
			}
			if s.frequency[p.doc] == 0 {
				s.touched = append(s.touched, int32(p.doc))
			}
			s.frequency[p.doc] += weight * p.count / (1 - lengthBias + perWord*p.length)
		}
		if counts && len(v.terms) == 1 { // the words of a phrase are marked only together
			s.mark(v.terms...)
		}
	}
	for _, doc := range s.touched {
		frequency := s.frequency[doc]
		found[doc] += f.weight * frequency * (saturation + 1) / (frequency + saturation)
		s.frequency[doc] = 0
	}
	s.touched = s.touched[:0]
}

func (s *scorer) addPhrase(found scores, terms []string) {
	for _, f := range scoredFields {
		s.addField(found, f, variant{terms: terms, weight: 1})
	}
}

func (s *scorer) addWord(found scores, forms forms) {
	word := forms.word
	letters := utf8.RuneCountInString(word)
	hyphenated := s.withHyphens(forms, nil)
	for _, f := range scoredFields {
		s.addField(found, f, append(s.variants(f.name, forms), hyphenated...)...)
	}
	s.add(found, tagWeight, fieldTags, word)
	var longer []string
	if letters > 1 {
		longer = s.withPrefix(fieldParts, word)
	}
	if letters >= minEnd {
		longer = append(longer, s.withPrefix(fieldParts, reversed(word))...)
	}
	for _, term := range longer {
		for p := range s.postings(fieldParts, term) {
			found[p.doc] = max(found[p.doc], partWeight)
			s.noteEnglishForm(p.doc)
		}
	}
	s.addCompounds(found, forms)
	if s.strict || letters < 4 || !s.typos && found.matches() > 0 {
		return
	}
	s.addSimilar(found, word, min(2, letters-3))
}

// addCompounds finds Urlaubsanträge for Antrag.
func (s *scorer) addCompounds(found scores, forms forms) {
	for _, end := range forms.compoundEnds() {
		for _, term := range s.withPrefix(fieldParts, reversed(end)) {
			compound := strings.Trim(reversed(term), backwards)
			for p := range s.postings(fieldParts, term) {
				if s.languages[p.doc]&inGerman != 0 {
					found[p.doc] = max(found[p.doc], partWeight)
					s.mark(compound)
				}
			}
		}
	}
}

// variants returns a word, and the words of a field that are forms of it or begin with it.
func (s *scorer) variants(field string, forms forms) []variant {
	all := []variant{{terms: []string{forms.word}, weight: 1}}
	if utf8.RuneCountInString(forms.word) == 1 {
		return all
	}
	for _, term := range s.candidates(field, forms) {
		if term == forms.word {
			continue
		}
		if v, counts := forms.judge(term); counts {
			all = append(all, v)
		}
	}
	return all
}

// candidates returns the terms of a field that may be among some forms, each once.
func (s *scorer) candidates(field string, forms forms) []string {
	all := []string{forms.spelledOut, forms.contracted}
	covered := "" // a prefix of which all terms were read
	for _, prefix := range forms.prefixes() {
		if covered != "" && strings.HasPrefix(prefix, covered) {
			continue
		}
		terms := s.withPrefix(field, prefix)
		if len(terms) < maxVariants {
			covered = prefix
		}
		all = append(all, terms...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

package search

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/blevesearch/snowballstem"
	"github.com/blevesearch/snowballstem/french"
	"github.com/blevesearch/snowballstem/german"
	"github.com/blevesearch/snowballstem/russian"
	"github.com/blevesearch/snowballstem/spanish"
	"golang.org/x/text/unicode/norm"
)

// This file finds the forms of a word in other languages than English. As there, the index has no stems: the words
// that begin like the stem of the query are stemmed when it is asked.

// minStem is the length of the shortest stem that counts, in letters.
const minStem = 3

// stemmer is one of Snowball, for folded words.
type stemmer struct {
	language languages
	run      func(*snowballstem.Env) bool
	// accented has the endings that it knows only with their accents: each folded, and as it is written.
	accented [][2]string
	// unstable has the last letters of a stem that a form may lack, as chevaux lacks that of cheval.
	unstable string
}

var (
	germanStemmer = &stemmer{language: inGerman, run: german.Stem}
	stemmers      = []*stemmer{
		germanStemmer,
		{language: inFrench, run: french.Stem, accented: endings("ée ées ière ières èrent"), unstable: "ilx"},
		{language: inSpanish, run: spanish.Stem, accented: endings("ión ió ía ías ían íamos ábamos aré eré iré erá irá erán irán")},
		{language: inRussian, run: russian.Stem, accented: endings("й йте йся йтесь")},
	}
)

func endings(list string) (all [][2]string) {
	for ending := range strings.FieldsSeq(list) {
		all = append(all, [2]string{fold(ending), ending})
	}
	return all
}

// stems returns the stem of a folded word, and the one that it has if its ending has lost an accent.
func (s *stemmer) stems(word string) [2]string {
	plain := s.stem(word)
	for _, ending := range s.accented {
		if rest, found := strings.CutSuffix(word, ending[0]); found {
			return [2]string{plain, fold(s.stem(rest + ending[1]))}
		}
	}
	return [2]string{plain, plain}
}

func (s *stemmer) stem(word string) string {
	env := snowballstem.NewEnv(word)
	s.run(env)
	return env.Current()
}

// family is the words that have one stem.
type family struct {
	stemmer *stemmer
	stem    string
	prefix  string // of all of them
}

func (f family) has(term string) bool {
	if !strings.HasPrefix(term, f.prefix) {
		return false
	}
	stems := f.stemmer.stems(term)
	return slices.Contains(stems[:], f.stem)
}

// families returns those to which a folded word may belong.
func (s *stemmer) families(word string) (all []family) {
	stems := s.stems(word)
	for _, stem := range slices.Compact(stems[:]) {
		if utf8.RuneCountInString(stem) < minStem {
			continue
		}
		prefix := stem
		if last := len(stem) - 1; last >= minStem && strings.IndexByte(s.unstable, stem[last]) >= 0 {
			prefix = stem[:last]
		}
		all = append(all, family{s, stem, prefix})
	}
	return all
}

var (
	spellUmlauts = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue")
	// foldUmlauts leaves the "ue" of Quelle, Bauer and Steuer.
	foldUmlauts = strings.NewReplacer("que", "que", "aue", "aue", "eue", "eue", "ae", "a", "oe", "o", "ue", "u")
)

// forms tells which terms of the index count for a word of a query.
type forms struct {
	word, englishStem string
	// spelledOut is mueller for Müller, and contracted is muller for Mueller. Otherwise they equal word.
	spelledOut, contracted string
	families               []family
}

// formsOf takes a part of one word, and the languages that occur in the wiki.
func formsOf(p part, present languages) forms {
	word := p.terms[0]
	f := forms{word: word, englishStem: stem(word), spelledOut: word, contracted: foldUmlauts.Replace(word)}
	if strings.ContainsFunc(p.value, isUmlaut) {
		f.spelledOut = folded(spellUmlauts.Replace(norm.NFC.String(strings.ToLower(p.value))))
	}
	for _, s := range stemmers {
		if s.language&present != 0 && isCyrillic(word) == (s.language == inRussian) {
			f.families = append(f.families, s.families(word)...)
		}
	}
	for _, spelling := range []string{f.spelledOut, f.contracted} {
		if spelling != word {
			f.families = append(f.families, germanStemmer.families(spelling)...)
		}
	}
	return f
}

// prefixes returns how the forms begin, in ascending order.
func (f forms) prefixes() []string {
	all := []string{stemPrefix(f.word, f.englishStem)}
	for _, family := range f.families {
		all = append(all, family.prefix)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// judge returns how another term than the word itself counts, and whether it does.
func (f forms) judge(term string) (v variant, counts bool) {
	switch {
	case !strings.HasPrefix(term, stemPrefix(f.word, f.englishStem)):
	case stem(term) == f.englishStem, term+"s" == f.word: // the plural of many languages
		return variant{terms: []string{term}, weight: sameStemWeight}, true
	case strings.HasPrefix(term, f.word):
		v.weight = prefixWeight
	}
	switch term {
	case f.spelledOut:
		v.formIn = inAny
	case f.contracted:
		v.formIn = inGerman
	}
	for _, family := range f.families {
		if family.has(term) {
			v.formIn |= family.stemmer.language
		}
	}
	if v.weight == 0 && v.formIn == 0 {
		return v, false
	}
	v.terms = []string{term}
	return v, true
}

// compoundEnds returns the other forms that a German noun may have at the end of a longer one.
func (f forms) compoundEnds() (all []string) {
	for _, family := range f.families {
		if family.stemmer != germanStemmer || len(family.stem) < minEnd {
			continue
		}
		for _, ending := range []string{"", "e", "en", "er", "ern", "es", "s"} {
			if end := family.stem + ending; end != f.word {
				all = append(all, end)
			}
		}
	}
	return all
}

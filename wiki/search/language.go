package search

import (
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/lang/de"
	"github.com/blevesearch/bleve/v2/analysis/lang/en"
	"github.com/blevesearch/bleve/v2/analysis/lang/es"
	"github.com/blevesearch/bleve/v2/analysis/lang/fr"
)

// Few pages name their language, so the index notes in which ones each may be written. Without that, the Spanish
// stemmer would find "date" for "data" in English pages.

// languages is a set of them.
type languages uint8

const (
	inEnglish languages = 1 << iota
	inGerman
	inFrench
	inSpanish
	inRussian

	languageCount           = iota
	inAny         languages = 1<<languageCount - 1

	// withAccents is no language. The terms of the index have no accents, so it notes which pages have any.
	// It does not note where: "Müller" ranks "Müller" above "Muller GmbH", but not always above "Muller GmbH, Köln".
	withAccents languages = 1 << languageCount
)

// minShare says how much of a page must be in a language: an eighth of what is in its main one.
const minShare = 8

// telltales has the folded stop words, with their languages. Those that English shares with another one have none.
var telltales = sync.OnceValue(func() map[string]languages {
	all := map[string]languages{}
	lists := map[languages][]byte{inEnglish: en.EnglishStopWords, inGerman: de.GermanStopWords, inFrench: fr.FrenchStopWords, inSpanish: es.SpanishStopWords}
	for language, list := range lists {
		words := analysis.NewTokenMap()
		_ = words.LoadBytes(list) // reading from memory cannot fail
		for word := range words {
			all[fold(word)] |= language
		}
	}
	for word, set := range all {
		if len(word) < 2 || set&inEnglish != 0 && set != inEnglish {
			delete(all, word)
		}
	}
	return all
})

// languagesOf returns those in which a text may be written. Without any sign, these are all. English counts only
// as the main one: its forms are found in every page, and the set only decides whether they rank as exact.
func languagesOf(text, foldedText string) languages {
	counts := countTelltales(foldedText)
	most := slices.Max(counts[:])
	set := inRussian // its stemmer changes no other script
	for bit, count := range counts {
		if count*minShare >= most {
			set |= 1 << bit
		}
	}
	text = afterASCII(text)
	if strings.ContainsFunc(text, isAccented) {
		set |= withAccents
	}
	if english := counts[0]; english < most || most == 0 && set&withAccents != 0 {
		set &^= inEnglish
	}
	if strings.ContainsFunc(text, isUmlaut) {
		set |= inGerman
	}
	return set
}

// countTelltales counts the words that speak for each language, by its bit.
func countTelltales(foldedText string) (counts [languageCount]int) {
	known := telltales()
	for word := range strings.FieldsSeq(foldedText) {
		set := known[word]
		if isCyrillic(word) {
			set = inRussian
		}
		for bit := 0; set>>bit != 0; bit++ {
			counts[bit] += int(set >> bit & 1)
		}
	}
	return counts
}

// afterASCII returns a text from its first other character on. That is quicker than decoding it.
func afterASCII(text string) string {
	at := 0
	for at < len(text) && text[at] < utf8.RuneSelf {
		at++
	}
	return text[at:]
}

func isAccented(r rune) bool {
	return r >= utf8.RuneSelf && (unicode.Is(unicode.Latin, r) || '\u0300' <= r && r <= '\u036f')
}

func isUmlaut(r rune) bool {
	return r >= utf8.RuneSelf && strings.ContainsRune("äöüÄÖÜ\u0308", r)
}

func isCyrillic(word string) bool {
	first, _ := utf8.DecodeRuneInString(word)
	return first >= utf8.RuneSelf && unicode.Is(unicode.Cyrillic, first)
}

// term returns the set as the index has it.
func (l languages) term() string { return string(rune('A' + l)) }

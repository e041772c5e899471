package search

import (
	"strings"
	"sync"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/lang/en"
	"github.com/blevesearch/snowballstem"
	"github.com/blevesearch/snowballstem/english"
)

// English stems and stop words count for all pages. They apply to the query alone: the index has each word as it
// was written, so other languages lose nothing.

var stopWords = sync.OnceValue(func() analysis.TokenMap {
	words := analysis.NewTokenMap()
	_ = words.LoadBytes(en.EnglishStopWords)        // reading from memory cannot fail
	words.LoadLine("can will get need want please") // frequent in questions
	return words
})

func isStopWord(written string) bool {
	acronym := len(written) > 1 && written == strings.ToUpper(written) // IT, WHO
	return !acronym && stopWords()[strings.ToLower(strings.TrimRight(written, "?!,."))]
}

// stem returns the stem of a folded word.
func stem(word string) string {
	env := snowballstem.NewEnv(word)
	english.Stem(env)
	return env.Current()
}

// stemPrefix returns how a word and all others with its stem begin. Stemming may change or add a last
// vowel: policy becomes polici, and hoping hope.
func stemPrefix(word, stem string) string {
	if len(stem) > 3 && strings.IndexByte("ei", stem[len(stem)-1]) >= 0 {
		stem = stem[:len(stem)-1]
	}
	for !strings.HasPrefix(word, stem) {
		stem = stem[:len(stem)-1]
	}
	return stem
}

package search

import (
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	minCompound = 10     // letters of a word that is also found by its end
	minEnd      = 5      // letters of such an end
	maxParts    = 10_000 // parts of a page; the rest is left out
	backwards   = "<"    // begins a word that is written backwards; no other word has it
)

// partsOf returns what else the words of a page are found by, each once: "username" and "name"
// for getUserName, and "c++" for C++. Long words are also written backwards, since the end of a word is then
// the beginning.
func partsOf(texts ...string) string {
	parts := make(map[string]bool)
	for _, text := range texts {
		for w := range words(text) {
			word := text[w.from:min(w.to, w.from+maxWord)]
			if len(parts) >= maxParts {
				break
			}
			if symbol := withSymbols(text, w); symbol != "" {
				parts[symbol] = true
			}
			for i, r := range word {
				if i > 0 && (r < 'a' || r > 'z') && beginsPart(word, i) {
					parts[fold(word[i:])] = true
				}
			}
			if len(word) < minCompound {
				continue
			}
			if long := fold(word); utf8.RuneCountInString(long) >= minCompound {
				parts[reversed(long)] = true
			}
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(parts)), " ")
}

// beginsPart reports whether a capital at i begins a part of a word, as U in getUser and S in
// HTTPServer.
func beginsPart(word string, i int) bool {
	if r, size := utf8.DecodeRuneInString(word[i:]); unicode.IsUpper(r) {
		before, _ := utf8.DecodeLastRuneInString(word[:i])
		after, _ := utf8.DecodeRuneInString(word[i+size:])
		return !unicode.IsUpper(before) || unicode.IsLower(after)
	}
	return false
}

func reversed(word string) string {
	runes := []rune(word)
	slices.Reverse(runes)
	return backwards + string(runes)
}

// withSymbols returns a word of a text with the symbols that make it another word: c++, c#, .net, and the
// option -d or --force, with one hyphen. It returns "" for a plain word.
func withSymbols(text string, w span) string {
	before, after := text[:w.from], text[w.to:]
	if strings.HasSuffix(before, " ") && strings.HasPrefix(after, " ") {
		return ""
	}
	for _, suffix := range []string{"++", "#"} {
		if rest, found := strings.CutPrefix(after, suffix); found {
			if next, _ := utf8.DecodeRuneInString(rest); !unicode.IsLetter(next) || standsAlone(next) {
				return fold(text[w.from:w.to]) + suffix
			}
		}
	}
	for _, prefix := range []string{"--", "-", "."} {
		if rest, found := strings.CutSuffix(before, prefix); found && (rest == "" || strings.IndexByte(" \t\n([{|\"'", rest[len(rest)-1]) >= 0) {
			return prefix[:1] + fold(text[w.from:w.to])
		}
	}
	return ""
}

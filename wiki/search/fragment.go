package search

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// A result opens its page at the found word by a text fragment (https://wicg.github.io/scroll-to-text-fragment/). The
// browser scrolls there, marks the word and unfolds what hides it, so the page needs neither a script nor ids.

// maxTerm bounds each of the three terms of a fragment, in bytes.
const maxTerm = 120

// withTextFragment returns the address of a page so that it leads to a word of its plain text.
//
// Browsers match only whole words, by rules of their own, so each term ends at a space or at Chinese punctuation. The
// neighbors tell the word from the same one in a menu or a table of contents. The page may show more between them, such
// as a formula, so the word follows again alone.
func withTextFragment(address, text string, word span) string {
	from := len(strings.TrimRightFunc(text[:word.from], continuesWord))
	to := len(text) - len(strings.TrimLeftFunc(text[word.to:], continuesWord))
	before, after := lastWord(text[:from]), firstWord(text[to:])
	if to-from > maxTerm {
		from, to, before, after = word.from, min(word.to, word.from+maxTerm), "", ""
	}
	out := make([]byte, 0, 2*maxTerm)
	out = append(append(out, address...), "#:~:text="...)
	if before != "" {
		out = append(appendTerm(out, before), "-,"...)
	}
	out = appendTerm(out, text[from:to])
	if after != "" {
		out = appendTerm(append(out, ",-"...), after)
	}
	if before != "" || after != "" {
		out = appendTerm(append(out, "&text="...), text[from:to])
	}
	return string(out)
}

func continuesWord(r rune) bool { return !endsWord(r) }

// lastWord returns the last word of text with the punctuation behind it. No term may span two lines.
func lastWord(text string) string {
	text = strings.TrimRightFunc(text, unicode.IsSpace)
	line := text[strings.LastIndexByte(text, '\n')+1:]
	before := strings.TrimRightFunc(strings.TrimRightFunc(line, endsWord), continuesWord)
	return unlessLong(line[len(before):])
}

// firstWord returns the first word of text with the punctuation before it.
func firstWord(text string) string {
	line, _, _ := strings.Cut(strings.TrimLeftFunc(text, unicode.IsSpace), "\n")
	after := strings.TrimLeftFunc(strings.TrimLeftFunc(line, endsWord), continuesWord)
	return unlessLong(line[:len(line)-len(after)])
}

func unlessLong(term string) string {
	if len(term) > maxTerm {
		return ""
	}
	return term
}

// appendTerm escapes all but letters and digits. Package url would leave hyphens, which have a meaning here.
func appendTerm(out []byte, term string) []byte {
	const hex = "0123456789ABCDEF"
	for _, c := range []byte(term) {
		if c < utf8.RuneSelf && inWord(rune(c)) {
			out = append(out, c)
		} else {
			out = append(out, '%', hex[c>>4], hex[c&15])
		}
	}
	return out
}

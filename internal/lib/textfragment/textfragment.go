// Package textfragment makes addresses that open a page at a word (https://wicg.github.io/scroll-to-text-fragment/).
// The browser scrolls there, marks the word and unfolds what hides it, so the page needs neither a script nor ids.
package textfragment

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxTerm bounds each of the three terms of a fragment, in bytes.
const maxTerm = 120

// Append returns the address of a page so that it leads to the word text[start:end] of its plain text.
//
// Browsers match only whole words, by rules of their own, so each term ends at a space or at Chinese punctuation. The
// neighbors tell the word from the same one in a menu or a table of contents. The page may show more between them, such
// as a formula, so the word follows again alone.
func Append(address, text string, start, end int) string {
	from := len(strings.TrimRightFunc(text[:start], continuesWord))
	to := len(text) - len(strings.TrimLeftFunc(text[end:], continuesWord))
	before, after := lastWord(text[:from]), firstWord(text[to:])
	if to-from > maxTerm {
		from, to, before, after = start, min(end, start+maxTerm), "", ""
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

// EndsWord reports spaces, and the punctuation that Chinese and Japanese have in their place.
func EndsWord(r rune) bool {
	return unicode.IsSpace(r) || strings.ContainsRune("，、。；？！", r)
}

func continuesWord(r rune) bool { return !EndsWord(r) }

// lastWord returns the last word of text with the punctuation behind it. No term may span two lines.
func lastWord(text string) string {
	text = strings.TrimRightFunc(text, unicode.IsSpace)
	line := text[strings.LastIndexByte(text, '\n')+1:]
	before := strings.TrimRightFunc(strings.TrimRightFunc(line, EndsWord), continuesWord)
	return unlessLong(line[len(before):])
}

// firstWord returns the first word of text with the punctuation before it.
func firstWord(text string) string {
	line, _, _ := strings.Cut(strings.TrimLeftFunc(text, unicode.IsSpace), "\n")
	after := strings.TrimLeftFunc(strings.TrimLeftFunc(line, EndsWord), continuesWord)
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
		if c < utf8.RuneSelf && (unicode.IsLetter(rune(c)) || unicode.IsDigit(rune(c))) {
			out = append(out, c)
		} else {
			out = append(out, '%', hex[c>>4], hex[c&15])
		}
	}
	return out
}

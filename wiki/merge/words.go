package merge

import (
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/wiki/merge/unicode15"
)

// lineSize returns the length of the first line of text with its line break.
func lineSize(text string) int {
	if n := strings.IndexByte(text, '\n'); n >= 0 {
		return n + 1
	}
	return len(text)
}

// wordSize returns the length of the first word, gap or line break of text. Spaces
// separate words. Each Chinese character is a word, and so is each run of kana and the
// box of a task.
func wordSize(text string) int {
	first, n := utf8.DecodeRuneInString(text)
	if first == '\n' {
		return n
	}
	if strings.HasPrefix(text, "[ ]") {
		return len("[ ]")
	}
	gap, last := unicode15.IsSpace(first), first
	for n < len(text) {
		r, size := utf8.DecodeRuneInString(text[n:])
		if r == '\n' || unicode15.IsSpace(r) != gap || !gap && !sameWord(last, r) {
			break
		}
		last, n = r, n+size
	}
	return n
}

// sameWord reports whether two characters without a space between them are in one word.
func sameWord(x, y rune) bool {
	if x < utf8.RuneSelf && y < utf8.RuneSelf {
		return true
	}
	if unicode15.IsHan(x) || unicode15.IsHan(y) || isKana(x) != isKana(y) {
		return false
	}
	return !isKana(x) || unicode15.IsPunct(x) == unicode15.IsPunct(y)
}

// isKana reports whether r is kana or a punctuation mark of Chinese or Japanese.
func isKana(r rune) bool { return r >= 0x3000 && r < 0x3100 || r >= 0xFF00 && r < 0xFFA0 }

// isGap reports whether a token is spaces within a line.
func isGap(token string) bool {
	r, _ := utf8.DecodeRuneInString(token)
	return r != '\n' && unicode15.IsSpace(r)
}

// isMark reports whether a token has no letter or digit, as gaps, line breaks, list marks
// and the boxes of tasks.
func isMark(token string) bool {
	return token == "[x]" || token == "[X]" ||
		!strings.ContainsFunc(token, unicode15.IsLetterOrDigit)
}

// endsSentence reports whether a sentence can end with word, in Chinese and Japanese also
// a clause.
func endsSentence(word string) bool {
	word = strings.TrimRight(word, "\"'”’»)]*_`」』）")
	r, _ := utf8.DecodeLastRuneInString(word)
	return strings.ContainsRune(".!?…。！？，、；：", r)
}

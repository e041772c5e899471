package pdf

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// hyphenMark is what PDFium puts in the place of a hyphen and the line end after it.
const hyphenMark = '\ufffe'

// joinLines mends the words that line ends have split in the text of a page.
func joinLines(page string) string {
	page = strings.ReplaceAll(page, "\r\n", "\n")
	page = strings.ReplaceAll(page, " \n", "\n")
	page = strings.ReplaceAll(page, "\u00ad\n", "")
	page = strings.ReplaceAll(page, "\u2010\n", string(hyphenMark)) // PDFium knows only ASCII's hyphen
	var joined strings.Builder
	var last rune
	for i, r := range page {
		switch r {
		case hyphenMark:
			if isCompound(page, i) {
				joined.WriteByte('-')
			}
		case '\n':
			next, _ := utf8.DecodeRuneInString(page[i+1:])
			if !wrapsAnywhere(last) || !wrapsAnywhere(next) {
				joined.WriteByte('\n')
			}
		default:
			joined.WriteRune(r)
		}
		last = r
	}
	return joined.String()
}

// isCompound reports whether the hyphenMark at the offset at belongs to its word:
// as in "ISO-9001" and "Baden-Baden", or because page also has it within a line.
func isCompound(page string, at int) bool {
	before, after := page[:at], page[at+utf8.RuneLen(hyphenMark):]
	last, _ := utf8.DecodeLastRuneInString(before)
	next, _ := utf8.DecodeRuneInString(after)
	if !unicode.IsLetter(last) || !unicode.IsLetter(next) || unicode.IsUpper(last) != unicode.IsUpper(next) {
		return true
	}
	left := before[len(strings.TrimRightFunc(before, unicode.IsLetter)):]
	right := after[:len(after)-len(strings.TrimLeftFunc(after, unicode.IsLetter))]
	return strings.Contains(page, left+"-"+right)
}

// wrapsAnywhere reports whether r is of a script whose lines may end inside a word.
func wrapsAnywhere(r rune) bool {
	return r == 'ー' || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana)
}

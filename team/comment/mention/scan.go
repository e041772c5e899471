// Package mention finds @names in text, and decides whom they reach. Users and groups are written alike; if both
// have a name, it means the user.
package mention

import (
	"iter"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Mention is a name with its "@", at a place in a text.
type Mention struct {
	Start, End int
	Name       string // as it is written, without the "@"
}

// Address matches an address of the web. It ends where text without spaces begins.
const Address = `https?://[^\s<>"\p{Han}\p{Hiragana}\p{Katakana}\x{3000}-\x{303F}\x{FF00}-\x{FFEF}]+`

// PageLink matches a link to a page, and captures its target and its label.
const PageLink = `\[\[([^\[\]|\n]+)(?:\|([^\[\]\n]+))?\]\]`

// verbatim matches the parts of a text in which nobody is mentioned.
var verbatim = regexp.MustCompile(Address + "|" + PageLink + "|`[^`\n]+`")

// maxName bounds what is read behind an "@", in bytes. No name is as long.
const maxName = 100

// Scan yields the mentions of a text, also those of unknown names. Where a script has no spaces between its words,
// a name ends with the longest beginning that is known.
func Scan(text string, known func(name string) bool) iter.Seq[Mention] {
	return func(yield func(Mention) bool) {
		if !strings.Contains(text, "@") {
			return
		}
		from := 0
		for _, skipped := range append(verbatim.FindAllStringIndex(text, -1), []int{len(text), len(text)}) {
			if !scanPart(text[:skipped[0]], from, known, yield) {
				return
			}
			from = skipped[1]
		}
	}
}

func scanPart(text string, from int, known func(string) bool, yield func(Mention) bool) (more bool) {
	for {
		next := strings.IndexByte(text[from:], '@')
		if next < 0 {
			return true
		}
		start := from + next
		from = start + 1
		before, _ := utf8.DecodeLastRuneInString(text[:start])
		if isAlphanumeric(before) && !isUnspaced(before) { // an e-mail address
			continue
		}
		name := nameAt(text[from:], known)
		if name == "" {
			continue
		}
		from += len(name)
		if !yield(Mention{start, from, name}) {
			return false
		}
	}
}

// nameAt returns the name that a text begins with, or "".
func nameAt(text string, known func(string) bool) string {
	last, _ := utf8.DecodeRuneInString(text)
	if !isAlphanumeric(last) {
		return ""
	}
	var ends []int // where the name can end
	end, unknownEnd := 0, 0
	for i, r := range text {
		if i >= maxName || !isAlphanumeric(r) && !unicode.IsMark(r) && !strings.ContainsRune("._+@~-", r) {
			break
		}
		if unicode.IsMark(r) {
			end = i + utf8.RuneLen(r)
			continue
		}
		if i > 0 && (isUnspaced(r) || isUnspaced(last) || r == '.' && last == '.') {
			ends = append(ends, i)
		}
		if unknownEnd == 0 && isUnspaced(r) != isUnspaced(last) {
			unknownEnd = i
		}
		end, last = i+utf8.RuneLen(r), r
	}
	ends = append(ends, end)
	for i := len(ends) - 1; i >= 0; i-- {
		if name := withoutPunctuation(text[:ends[i]]); known(name) {
			return name
		}
	}
	if unknownEnd > 0 {
		end = unknownEnd
	}
	return withoutPunctuation(text[:end])
}

func withoutPunctuation(name string) string { return strings.TrimRight(name, ".+@~-") }

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsNumber(r) }

// isUnspaced reports whether a letter may stand beside a name without a space. Korean attaches its particles so.
func isUnspaced(r rune) bool {
	const longVowel = 'ー' // both kana scripts share it
	return r == longVowel || r > unicode.MaxLatin1 && unicode.In(r,
		unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar)
}

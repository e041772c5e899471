package search

import (
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// span is the place of a word in a text, in bytes.
type span struct{ from, to int }

// words yields the words of a text.
func words(text string) iter.Seq[span] {
	return func(yield func(span) bool) {
		from, alone := -1, false
		for at, r := range text {
			if 'a' <= r && r <= 'z' && from >= 0 && !alone { // most characters, so they skip the calls below
				continue
			}
			begins, next := inWord(r), standsAlone(r)
			if from >= 0 && (begins && !alone && !next || r >= utf8.RuneSelf && clings(r)) {
				continue
			}
			if from >= 0 && !yield(span{from, at}) {
				return
			}
			if from, alone = -1, next; begins {
				from = at
			}
		}
		if from >= 0 {
			yield(span{from, len(text)})
		}
	}
}

func inWord(r rune) bool {
	if r < utf8.RuneSelf {
		return 'a' <= r|' ' && r|' ' <= 'z' || '0' <= r && r <= '9'
	}
	return unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r)
}

// clings reports whether a character belongs to the one before it: an invisible one, a sound mark of kana, or the
// vowel or last consonant of a decomposed Korean syllable.
func clings(r rune) bool {
	return isInvisible(r) || r == '\u3099' || r == '\u309a' || r == 'ﾞ' || r == 'ﾟ' || '\u1160' <= r && r <= '\u11ff'
}

// isInvisible reports soft hyphens, joiners and variation selectors.
func isInvisible(r rune) bool {
	return r == '\u00ad' || r == '\u200d' || r == '\u2060' || r >= '\ufe00' && unicode.Is(unicode.Variation_Selector, r)
}

// These scripts write no spaces between words, or like Korean none within compounds and before endings.
var (
	spacelessSyllables = []*unicode.RangeTable{unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul}
	spacelessLetters   = []*unicode.RangeTable{unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.Tibetan}
)

// standsAlone reports whether a character is a word of the index by itself.
func standsAlone(r rune) bool {
	if r < 0x0e00 {
		return false
	}
	if isPlainSyllable(r) || r == 'ー' || r == 'ｰ' {
		return true
	}
	return inWord(r) && (unicode.In(r, spacelessSyllables...) || unicode.In(r, spacelessLetters...))
}

// isPlainSyllable reports the usual characters of Chinese and Korean, which have no other form.
func isPlainSyllable(r rune) bool {
	return '\u4e00' <= r && r <= '\u9fff' || '\uac00' <= r && r <= '\ud7a3'
}

// isSpaceless reports whether a word is a character that stands alone.
func isSpaceless(word string) bool {
	first, _ := utf8.DecodeRuneInString(word)
	return standsAlone(first)
}

// maxWord is the length of a longer word that is indexed, in bytes.
const maxWord = 64

// letterForms unifies letters that keyboards and habits spell differently, and that Unicode does not decompose.
var letterForms = strings.NewReplacer("ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d", "ı", "i", "ς", "σ",
	"\u06a9", "\u0643", "\u06cc", "\u064a", "\u0649", "\u064a", // Persian kaf and yeh, alef maksura
	"\u0629", "\u0647", "\u0671", "\u0627", "\u0640", "") // teh marbuta, alef wasla, tatweel

// fold makes words equal that differ in capitals, accents, width or letter forms alone.
func fold(word string) string {
	word = word[:min(len(word), maxWord)]
	ascii := true
	for i := range len(word) {
		ascii = ascii && word[i] < utf8.RuneSelf
	}
	if ascii {
		return strings.ToLower(word)
	}
	if first, size := utf8.DecodeRuneInString(word); size == len(word) && isPlainSyllable(first) {
		return word
	}
	bare := strings.Map(func(r rune) rune {
		if '\u0300' <= r && r <= '\u036f' || '\u0591' <= r && r <= '\u05c7' || '\u064b' <= r && r <= '\u065f' || r == '\u0670' || isInvisible(r) {
			return -1 // an accent, or a vowel sign of Hebrew or Arabic
		}
		if '\u0660' <= r && r <= '\u0669' || '\u06f0' <= r && r <= '\u06f9' { // Arabic and Persian digits
			return '0' + r&0xf
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(strings.ToValidUTF8(word, "")))
	return norm.NFKC.String(letterForms.Replace(bare))
}

// isFolded reports whether a word has only small letters of ASCII and digits, and is not cut. Most words are such.
func isFolded(word string) bool {
	for _, c := range []byte(word) {
		if c >= utf8.RuneSelf || 'A' <= c && c <= 'Z' {
			return false
		}
	}
	return len(word) <= maxWord
}

// folded returns the folded words of a text, with spaces between them. It has as many
// words as words yields, so that places in the index are places in the text.
func folded(text string) string {
	var b strings.Builder
	b.Grow(len(text))
	for w := range words(text) {
		if b.Len() > 0 {
			b.WriteByte(' ')
		}
		word := text[w.from:w.to]
		if isFolded(word) {
			b.WriteString(word)
			continue
		}
		word = fold(word)
		if strings.ContainsAny(word, " \t\n") || word == "" {
			word = "_"
		}
		b.WriteString(word)
	}
	return b.String()
}

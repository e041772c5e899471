package similar

import (
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"
)

// pieceWidth is the length of a piece that stands for a word, in letters. A Han character counts as two.
// Unrelated texts would share most pieces that are shorter.
const pieceWidth = 4

// words splits a text at spaces. Scripts that put none between their words yield overlapping pieces instead,
// so that a changed character changes only the few pieces around it.
func words(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for field := range strings.FieldsSeq(text) {
			hasPieces := strings.ContainsFunc(field, isUnspaced)
			for {
				end := len(field)
				if hasPieces {
					end = pieceEnd(field)
				}
				if !yield(field[:end]) {
					return
				}
				if end == len(field) {
					break
				}
				_, size := utf8.DecodeRuneInString(field)
				field = field[size:]
			}
		}
	}
}

// pieceEnd returns the length in bytes of the piece with which a text begins.
func pieceEnd(text string) int {
	width := 0
	for at, r := range text {
		if width >= pieceWidth {
			return at
		}
		width++
		if unicode.Is(unicode.Han, r) {
			width++
		}
	}
	return len(text)
}

// isUnspaced reports whether r belongs to a script that is written without spaces between words.
func isUnspaced(r rune) bool {
	return r > unicode.MaxLatin1 && unicode.In(r,
		unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Bopomofo, unicode.Yi,
		unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.Tibetan,
		unicode.Tai_Le, unicode.New_Tai_Lue, unicode.Tai_Tham, unicode.Tai_Viet, unicode.Javanese, unicode.Balinese)
}

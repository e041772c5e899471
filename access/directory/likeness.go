// This file finds names that a reader could take for one another. It builds on the skeletons of Unicode's
// standard on security mechanisms (UTS #39), and also ignores capitals and what cannot be seen.

package directory

import (
	"slices"
	"strings"
	"unicode"

	"github.com/mtibben/confusables"
	"golang.org/x/text/unicode/norm"
)

// LikenessKeys returns one to three texts. Names look alike if they have one in common.
func LikenessKeys(name string) []string {
	name = strings.Map(dropUnseen, norm.NFKC.String(name))
	name, _, _ = strings.Cut(strings.TrimLeft(name, "~"), "~") // as in the login of one of two namesakes
	keys := []string{key(name), key(strings.ToLower(name)), key(strings.ToUpper(name))}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// AllLikenessKeys returns the keys of a name, and of its parts that could be read as a login: those within or beside
// brackets, and words that begin with @.
func AllLikenessKeys(name string) []string {
	name = norm.NFKC.String(name)
	keys := LikenessKeys(name)
	for part := range strings.FieldsFuncSeq(name, isBracket) {
		keys = append(keys, LikenessKeys(part)...)
		for word := range strings.FieldsSeq(part) {
			if strings.HasPrefix(word, "@") {
				keys = append(keys, LikenessKeys(word)...)
			}
		}
	}
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return key == "" })
}

func isBracket(r rune) bool { return unicode.In(r, unicode.Ps, unicode.Pe) || r == '<' || r == '>' }

// key follows the shapes as they are written. A capital I looks like an l, so i and l count as one letter.
func key(name string) string {
	shapes := confusables.Skeleton(strings.ToLower(confusables.Skeleton(name)))
	shapes = strings.NewReplacer("i", "l", "\u0307", "").Replace(shapes) // a dot above hides in that of an i
	return strings.TrimFunc(shapes, isDecoration)
}

// isDecoration is true of the signs in "@ann" and "ann.".
func isDecoration(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mark) }

func dropUnseen(r rune) rune {
	if HiddenCharacter(r) || isShaping(r) {
		return -1
	}
	return r
}

// HiddenCharacter reports whether a character is invisible, has no agreed shape, or changes the direction of text.
// Those that some scripts need to shape their letters do not count.
func HiddenCharacter(r rune) bool {
	const blankBraille = '\u2800'
	if isShaping(r) {
		return false
	}
	return !unicode.IsGraphic(r) || r == blankBraille || r == unicode.ReplacementChar ||
		unicode.Is(unicode.Other_Default_Ignorable_Code_Point, r)
}

func isShaping(r rune) bool { return unicode.In(r, unicode.Join_Control, unicode.Variation_Selector) }

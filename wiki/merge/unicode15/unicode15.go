// Package unicode15 classifies and normalizes text as Unicode 15.0 does, whichever Go has compiled it.
//
// Each node computes merges and the branch main by itself, so all must agree on what a word and a name are. The tables
// of Go and of golang.org/x/text follow the newest Unicode instead.
package unicode15

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/rangetable"
)

// IsSpace reports whether r has the property White_Space.
func IsSpace(r rune) bool {
	if r < utf8.RuneSelf {
		return r == ' ' || '\t' <= r && r <= '\r'
	}
	return space.has(r)
}

// IsHan reports whether r is of the script Han.
func IsHan(r rune) bool { return han.has(r) }

// IsPunct reports whether r is of the category P.
func IsPunct(r rune) bool { return punctuation.has(r) }

// IsLetterOrDigit reports whether r is of the category L or Nd.
func IsLetterOrDigit(r rune) bool { return letterOrDigit.has(r) }

// IsFormat reports whether r is of the category Cf.
func IsFormat(r rune) bool { return format.has(r) }

// NFC returns a text in Normalization Form C.
func NFC(text string) string { return nfcAsOf("15.0.0", text) }

// nfcAsOf needs no tables of its own. Unicode never changes how it normalizes the characters that it has assigned, and
// to an earlier version each later character is one that stays as it is, and that nothing moves across.
func nfcAsOf(version, text string) string {
	if norm.NFC.QuickSpanString(text) == len(text) {
		return text
	}
	assigned := rangetable.Assigned(version)
	var out strings.Builder
	from := 0
	for at, r := range text {
		if !unicode.Is(assigned, r) {
			out.WriteString(norm.NFC.String(text[from:at]))
			out.WriteRune(r)
			from = at + utf8.RuneLen(r)
		}
	}
	out.WriteString(norm.NFC.String(text[from:]))
	return out.String()
}

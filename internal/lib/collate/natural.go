// Package collate orders names and words as readers expect them: capitals and accents make little difference, and
// "page 9" comes before "page 10". The order is the same in every language.
package collate

import (
	"strings"
)

// Key returns a key that puts pages in the order of their folders. Names that differ in
// capitals or accents are beside each other, and numbers are in the order of their values. No two names
// have the same key.
func Key(name string) string {
	var b strings.Builder
	for part := range strings.SplitSeq(name, "/") {
		if b.Len() > 0 {
			b.WriteByte(0)
		}
		folded := StripAccents(strings.ToLower(part))
		if zeros := writeNumbered(&b, folded); zeros || folded != part {
			b.WriteByte(1)
			b.WriteString(part)
		}
	}
	return b.String()
}

// writeNumbered writes a text with the length before each number, so that 9 comes before 10.
// The length is written in digits, so that numbers stay before letters. It leaves out zeros
// at the start of a number, and reports whether there were any.
func writeNumbered(b *strings.Builder, text string) (zeros bool) {
	for i := 0; i < len(text); {
		if !IsDigit(text[i]) {
			b.WriteByte(text[i])
			i++
			continue
		}
		from := i
		for i < len(text) && IsDigit(text[i]) {
			i++
		}
		number := strings.TrimLeft(text[from:i-1], "0") + text[i-1:i] // of 000, one zero stays
		zeros = zeros || len(number) < i-from
		length := len(number)
		for ; length >= 9; length -= 9 {
			b.WriteByte('9')
		}
		b.WriteByte('0' + byte(length))
		b.WriteString(number)
	}
	return zeros
}

// IsDigit reports whether a byte is one of the digits that [Key] reads as numbers.
func IsDigit(c byte) bool { return '0' <= c && c <= '9' }

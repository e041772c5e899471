// This file removes the accents of Latin, Greek and Cyrillic letters, so that lists have Äpfel beside Apfel, as
// the dictionaries of most languages do.

package collate

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// StripAccents returns a text without accents. Other scripts keep their marks, which are often vowels.
func StripAccents(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) {
		return text
	}
	return norm.NFC.String(strings.Map(func(r rune) rune {
		if '\u0300' <= r && r <= '\u036f' {
			return -1
		}
		return r
	}, norm.NFD.String(text)))
}

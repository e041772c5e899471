package web

import (
	"unicode"
	"unicode/utf8"
)

// initial returns the first letter of a name, as a capital.
func initial(name string) string {
	first, _ := utf8.DecodeRuneInString(name)
	return string(unicode.ToUpper(first))
}

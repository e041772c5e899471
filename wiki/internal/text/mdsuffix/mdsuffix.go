// Package mdsuffix finds the ending .md with which people may write the target of a link. It ignores capitals,
// and never leaves an empty name.
package mdsuffix

import (
	"strings"

	"github.com/erwik/erwik/storage/format"
)

// Has reports whether a name has the ending of a page's file, in any capitals.
func Has(name string) bool {
	at := len(name) - len(format.PageSuffix)
	return at > 0 && strings.EqualFold(name[at:], format.PageSuffix)
}

// Trim returns a name without that ending.
func Trim(name string) string {
	if Has(name) {
		return name[:len(name)-len(format.PageSuffix)]
	}
	return name
}

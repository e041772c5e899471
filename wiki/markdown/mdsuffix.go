// This file finds the ending .md with which people may write the target of a link. It ignores capitals,
// and never leaves an empty name.

package markdown

import (
	"strings"

	"github.com/erwik/erwik/storage/format"
)

// HasMDSuffix reports whether a name has the ending of a page's file, in any capitals.
func HasMDSuffix(name string) bool {
	at := len(name) - len(format.PageSuffix)
	return at > 0 && strings.EqualFold(name[at:], format.PageSuffix)
}

// TrimMDSuffix returns a name without that ending.
func TrimMDSuffix(name string) string {
	if HasMDSuffix(name) {
		return name[:len(name)-len(format.PageSuffix)]
	}
	return name
}

// Package clip cuts strings to a limit in bytes.
package clip

import "strings"

// To returns the first limit bytes of s as valid UTF-8. A character that the limit would split is left out, as are
// bytes that are not UTF-8. The messages of the git branch main are cut by it, so its results must never change.
func To(s string, limit int) string {
	return strings.ToValidUTF8(s[:min(len(s), limit)], "")
}

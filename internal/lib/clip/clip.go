// Package clip cuts strings to a limit in bytes, and never within a character. The messages of the git branch main are
// cut by it, so its results must never change.
package clip

import "strings"

// To returns the first limit bytes of s, without a character that the limit splits and without bytes that are not UTF-8.
func To(s string, limit int) string {
	return strings.ToValidUTF8(s[:min(len(s), limit)], "")
}

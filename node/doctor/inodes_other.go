//go:build !linux

package doctor

// lacksInodes is known only on Linux.
func lacksInodes(string) bool { return false }

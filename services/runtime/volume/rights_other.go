//go:build !linux

package volume

// LackedByRoot returns nil, because only Linux takes capabilities from root.
func LackedByRoot() []string { return nil }

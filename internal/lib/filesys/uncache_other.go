//go:build !linux

package filesys

// Uncache does nothing here. On Linux it makes the next read of a file come from the disk.
func Uncache(uintptr) {}

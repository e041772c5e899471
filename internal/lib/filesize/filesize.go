// Package filesize has the two sizes by which all parts treat a file.
//
// A large file is one above [MaxSmall]. Git does not carry it, and it travels after all other files.
package filesize

const (
	// Max is the largest file, in bytes. It does not fit an int on 32 bits.
	Max int64 = 2 << 30
	// MaxSmall is the largest file that is not large. Every node must build the same git history, so it is frozen.
	MaxSmall int64 = 64 << 20
)

// IsLarge reports whether a file of size bytes is large.
func IsLarge(size int64) bool { return size > MaxSmall }

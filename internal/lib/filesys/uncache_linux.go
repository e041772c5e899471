package filesys

import "golang.org/x/sys/unix"

// Uncache asks the system to drop its copy of an open, synced file from memory, so that the next read comes from the
// disk. It is only advice, and does nothing except on Linux.
func Uncache(descriptor uintptr) {
	_ = unix.Fadvise(int(descriptor), 0, 0, unix.FADV_DONTNEED) // a file system in memory has no descriptors
}

//go:build unix

package join

import (
	"os"
	"syscall"
)

// lockFile waits for an exclusive lock on the file. Closing f releases it.
func lockFile(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX) }

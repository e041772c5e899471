//go:build unix

package filesys

import (
	"fmt"
	"syscall"
)

// volumeOf returns a text that is equal for the paths of one file system.
func volumeOf(path string) (string, error) {
	var stat syscall.Stat_t
	err := syscall.Stat(path, &stat)
	return fmt.Sprint(stat.Dev), err
}

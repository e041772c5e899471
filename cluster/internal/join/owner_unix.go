//go:build unix

package join

import (
	"os"
	"path/filepath"
	"syscall"
)

// handOver gives a file that root has written to the owner of its directory, as whom the node runs.
func handOver(file string) error {
	dir, err := os.Stat(filepath.Dir(file))
	if err != nil || os.Geteuid() != 0 {
		return err
	}
	if owner, ok := dir.Sys().(*syscall.Stat_t); ok && owner.Uid != 0 {
		return os.Lchown(file, int(owner.Uid), int(owner.Gid))
	}
	return nil
}

//go:build unix

package filesys

import (
	"errors"
	"os"
	"syscall"
)

// Restrict keeps other accounts from a new file or directory on Windows. Here its mode does that.
func Restrict(string) error { return nil }

func copyAttributes(from, to *os.File) error {
	old, err := from.Stat()
	if err != nil {
		return err
	}
	mode := old.Mode().Perm()
	extendedErr := copyExtended(from, to)
	listErr := copyAccessList(from, to)
	if listErr != nil {
		mode &^= 0o070 // the mask of the list would become the rights of the group
	}
	now, err := to.Stat()
	if err != nil {
		return err
	}
	if now.Mode().Perm() != mode { // a disk without modes may refuse the call
		err = to.Chmod(mode)
	}
	ownerErr := copyOwner(old.Sys().(*syscall.Stat_t), now.Sys().(*syscall.Stat_t), to)
	return errors.Join(extendedErr, listErr, err, ownerErr)
}

// copyOwner takes two steps, because each member of a group may give it a file, but only root may give one to a user.
func copyOwner(old, now *syscall.Stat_t, to *os.File) error {
	const unchanged = -1
	var groupErr, userErr error
	if old.Gid != now.Gid {
		groupErr = to.Chown(unchanged, int(old.Gid))
	}
	if old.Uid != now.Uid {
		userErr = to.Chown(int(old.Uid), unchanged)
	}
	return errors.Join(groupErr, userErr)
}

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
	now, err := to.Stat()
	if err != nil {
		return err
	}
	// Each member of a group may give it a file, but only root may give one to a user.
	const unchanged = -1
	wanted, present := old.Sys().(*syscall.Stat_t), now.Sys().(*syscall.Stat_t)
	var groupErr, userErr error
	if wanted.Gid != present.Gid { // first, so that no other group ever has its rights
		groupErr = to.Chown(unchanged, int(wanted.Gid))
	}
	extendedErr := copyExtended(from, to)
	rightsErr := copyRights(from, to, old.Mode().Perm(), groupErr == nil)
	if wanted.Uid != present.Uid {
		userErr = to.Chown(int(wanted.Uid), unchanged)
	}
	return errors.Join(groupErr, extendedErr, rightsErr, userErr)
}

// copyRights copies the access list or the mode. With another group, people change between the group and the others,
// so these get only the rights that both had.
func copyRights(from, to *os.File, mode os.FileMode, sameGroup bool) error {
	copied, listErr := copyAccessList(from, to, sameGroup)
	switch {
	case listErr != nil:
		mode &^= 0o070 // the mask of the list would become the rights of the group
	case copied:
		return nil // a list includes the mode
	}
	if !sameGroup {
		common := mode & (mode >> 3) & 0o7
		mode = mode&0o700 | common<<3 | common
	}
	now, err := to.Stat()
	if err == nil && now.Mode().Perm() != mode { // a disk without modes may refuse the call
		err = to.Chmod(mode)
	}
	return errors.Join(listErr, err)
}

package folder

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"

	"golang.org/x/sys/unix"
)

// exchange exchanges two files of one folder at once.
func exchange(root *os.Root, a, b string) error {
	err := renameat(root, a, b, unix.RENAME_EXCHANGE)
	if errors.Is(err, errors.ErrUnsupported) {
		return exchangeInSteps(root, a, b)
	}
	return err
}

// moveNew renames a file. If the new name is taken, the error is errChanged.
func moveNew(root *os.Root, from, to string) error {
	err := renameat(root, from, to, unix.RENAME_NOREPLACE)
	if errors.Is(err, errors.ErrUnsupported) {
		return moveNewInSteps(root, from, to)
	}
	return err
}

func renameat(root *os.Root, from, to string, flags uint) error {
	dir, err := openParent(root, from)
	if err != nil {
		return err
	}
	defer dir.Close()
	target := dir
	if path.Dir(to) != path.Dir(from) {
		if target, err = openParent(root, to); err != nil {
			return err
		}
		defer target.Close()
	}
	err = unix.Renameat2(int(dir.Fd()), path.Base(from), int(target.Fd()), path.Base(to), flags)
	switch {
	case errors.Is(err, unix.EEXIST), errors.Is(err, unix.ENOENT):
		return errChanged
	case errors.Is(err, unix.EINVAL), errors.Is(err, unix.ENOSYS): // the file system cannot do it
		return errors.ErrUnsupported
	case err != nil:
		return fmt.Errorf("rename %s: %w", from, err)
	}
	return nil
}

// openParent opens the directory of a file. If that has gone, as it does with its last file, the error is errChanged.
func openParent(root *os.Root, file string) (*os.File, error) {
	dir, err := root.Open(path.Dir(file))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errChanged
	}
	return dir, err
}

//go:build unix

package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// prepareHandOver lets root work in another user's data directory without locking that user out of it.
// It returns a function that gives what root has created in dir since this call to the owner of reference,
// a path in dir. It does nothing unless the process runs as root and reference belongs to another user.
//
// Nothing outside dir changes its owner, nor a path that was root's before. A process that is killed hands nothing over.
func prepareHandOver(dir, reference string) (handOver func() error) {
	var owner syscall.Stat_t
	if os.Geteuid() != 0 || syscall.Stat(filepath.Join(dir, reference), &owner) != nil || owner.Uid == 0 {
		return func() error { return nil }
	}
	earlier := make(map[string]bool)
	err := eachOfRoot(dir, func(file *os.File) error {
		earlier[file.Name()] = true
		return nil
	})
	if err != nil {
		return func() error { return err }
	}
	return func() error {
		return eachOfRoot(dir, func(file *os.File) error {
			if earlier[file.Name()] {
				return nil
			}
			return file.Chown(int(owner.Uid), int(owner.Gid))
		})
	}
}

// eachOfRoot calls visit with each file and directory in dir that belongs to the user root. Another user controls dir,
// and could plant a link to a system file there. So symbolic and hard links are skipped, and the owner of a file is
// checked only after the file is open.
func eachOfRoot(dir string, visit func(*os.File) error) error {
	top, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer top.Close()
	return fs.WalkDir(top.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && (entry.IsDir() || entry.Type().IsRegular()) {
			err = visitIfRoots(top, name, visit)
		}
		if errors.Is(err, fs.ErrNotExist) { // a running node has removed it
			return nil
		}
		return err
	})
}

func visitIfRoots(top *os.Root, name string, visit func(*os.File) error) error {
	file, err := top.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if stat := info.Sys().(*syscall.Stat_t); stat.Uid != 0 || !info.IsDir() && stat.Nlink > 1 {
		return nil
	}
	return visit(file)
}

package volume

import (
	"archive/tar"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// This file keeps the owners and modes of a container's files. A database refuses a folder that is not its own.

// keptMode returns the bits of mode that a copy gets. No file becomes one that runs with the rights of its owner.
func keptMode(mode fs.FileMode) fs.FileMode {
	if mode.IsDir() {
		return mode & (fs.ModePerm | fs.ModeSetgid | fs.ModeSticky)
	}
	return mode.Perm()
}

// ownerOf returns zeros on a system without numeric owners.
func ownerOf(info fs.FileInfo) (user, group int) {
	header, err := tar.FileInfoHeader(info, "")
	if err != nil {
		return 0, 0
	}
	return header.Uid, header.Gid
}

// setOwner gives away the entry name of root, if this process can.
func setOwner(root *os.Root, name string, user, group int) {
	if os.Geteuid() == 0 {
		root.Lchown(name, user, group) // in a user namespace, root cannot give files to everybody
	}
}

// isPlainFolder reports whether info describes a folder as this process makes it for what lies below.
func isPlainFolder(info fs.FileInfo) bool {
	user, _ := ownerOf(info)
	return info.IsDir() && keptMode(info.Mode()) == 0o755 && user == os.Geteuid()
}

// IsBlank reports whether dir is an empty folder to which nobody has given an owner or a mode.
func IsBlank(dir string) bool {
	info, err := os.Lstat(dir)
	if err != nil || !isPlainFolder(info) {
		return false
	}
	entries, err := os.ReadDir(dir)
	return err == nil && len(entries) == 0
}

// ShareRoots gives all users root's rights to top and what lies below it. It leaves alone what belongs to another user.
func ShareRoots(top string) error { return shareRoots(top, 0) }

// SharePlain is ShareRoots for a folder to which nobody has given an owner or a mode, and spares its private entries.
// It leaves any other folder alone.
func SharePlain(top string) error {
	info, err := os.Lstat(top)
	if err != nil || !isPlainFolder(info) {
		return err
	}
	const readableByAll = 0o004
	return shareRoots(top, readableByAll)
}

// shareRoots changes only the entries that have the permissions in required.
func shareRoots(top string, required fs.FileMode) error {
	return filepath.Walk(top, func(name string, info fs.FileInfo, err error) error {
		if err != nil || info.Mode()&fs.ModeSymlink != 0 {
			return err
		}
		if user, _ := ownerOf(info); user != 0 || info.Mode()&required != required {
			return nil
		}
		rights := info.Mode() & 0o700
		return os.Chmod(name, keptMode(info.Mode())|rights>>3|rights>>6)
	})
}

// IsShared reports whether all users may write to mount, as release 0.6.0 has arranged for each one of a container.
func (d Dir) IsShared(mount string) bool {
	info, err := os.Stat(d.Path(mount))
	return err == nil && keptMode(info.Mode()) == 0o777
}

// copyShape completes the folder to, which has got the regular files of the folder from. It adds the empty folders and
// the links, and the owners and modes. It does nothing unless both are folders.
func copyShape(from, to string) error {
	for _, dir := range []string{from, to} {
		if info, err := os.Lstat(dir); err != nil || !info.IsDir() {
			return nil
		}
	}
	root, err := os.OpenRoot(to)
	if err != nil {
		return err
	}
	defer root.Close()
	return filepath.Walk(from, func(source string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		name, _ := filepath.Rel(from, source) // it lies below
		switch info.Mode().Type() {
		case fs.ModeDir:
			err = root.MkdirAll(name, 0o755)
		case fs.ModeSymlink:
			err = copyLink(source, root, name)
		}
		if err != nil {
			return err
		}
		return copyAttributes(info, root, name)
	})
}

// copyLink repeats the link source as the entry name of root, unless that exists.
func copyLink(source string, root *os.Root, name string) error {
	target, err := os.Readlink(source)
	if err != nil {
		return err
	}
	if err := root.Symlink(target, name); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// copyAttributes gives the entry name of root the owner and mode in info. Those of a plain folder say nothing.
func copyAttributes(info fs.FileInfo, root *os.Root, name string) error {
	if isPlainFolder(info) {
		return nil
	}
	user, group := ownerOf(info)
	setOwner(root, name, user, group)
	switch info.Mode().Type() {
	case fs.ModeSymlink:
		return nil
	case fs.ModeDir:
		return root.Chmod(name, keptMode(info.Mode())|0o700) // more may have to go into it
	}
	return root.Chmod(name, keptMode(info.Mode()))
}

// matchAttributes is copyAttributes from the file or folder from to the one at to.
func matchAttributes(from, to string) error {
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(filepath.Dir(to))
	if err != nil {
		return err
	}
	defer root.Close()
	return copyAttributes(info, root, filepath.Base(to))
}

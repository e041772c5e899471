// Package datadir reads and writes the small files of a node's data directory. It also
// checks the free space of the disk.
//
// Commands find a node's addresses and its operator key here, so the package imports neither the wiki nor the store.
package datadir

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/internal/lib/filesys"
)

var (
	// ErrNotFound means that the requested item is not on this node.
	ErrNotFound = errors.New("storage: not found")
	// ErrCorrupt means that a file is damaged. The text names the file.
	ErrCorrupt = errors.New("storage: damaged file")
	// ErrFormat means that a newer erwik wrote the directory.
	ErrFormat = errors.New("storage: unsupported data format")
	// ErrDiskFull means that the disk has too little free space to write.
	ErrDiskFull = errors.New("storage: disk nearly full")
)

// maxSmallFile bounds the files that ReadFile reads, in bytes.
const maxSmallFile = 4096

// ReadFile reads a file of at most 4 KiB.
func ReadFile(fs vfs.FS, path string) ([]byte, error) {
	b, err := ReadUpTo(fs, path, maxSmallFile+1)
	if err == nil && len(b) > maxSmallFile {
		return nil, fmt.Errorf("%w: %s is larger than %d bytes", ErrCorrupt, path, maxSmallFile)
	}
	return b, err
}

// ReadUpTo reads a file, but no more than the given number of bytes. After an error
// it returns what it has read.
func ReadUpTo(fs vfs.FS, path string, most int64) ([]byte, error) {
	f, err := fs.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	b, err := io.ReadAll(io.LimitReader(f, most))
	if err = errors.Join(err, f.Close()); err != nil {
		return b, fmt.Errorf("read %s after offset %d: %w", path, len(b), err)
	}
	return b, nil
}

// WriteFile writes and syncs a file that only its owner can read. After a crash the
// file has either its old or its new content. A nil fs is that of the operating system.
//
// On Windows the file has the readers of dir, so that an administrator's command does not lock the node out.
func WriteFile(fs vfs.FS, dir, name string, content []byte) error {
	return writeFile(fs, dir, name, content, setPrivateMode)
}

// WriteSecret is WriteFile for a key or token, which is private also on Windows.
func WriteSecret(fs vfs.FS, dir, name string, content []byte) error {
	return writeFile(fs, dir, name, content, func(path string) error {
		return errors.Join(setPrivateMode(path), filesys.Restrict(path))
	})
}

func setPrivateMode(path string) error { return os.Chmod(path, 0o600) }

func writeFile(fs vfs.FS, dir, name string, content []byte, protect func(path string) error) error {
	if fs == nil {
		fs = vfs.Default
	}
	path := filepath.Join(dir, name)
	f, err := fs.Create(path+".new", vfs.WriteCategoryUnspecified)
	if err != nil {
		return fmt.Errorf("create %s: %w", path, err)
	}
	if fs == vfs.Default {
		err = protect(path + ".new")
	}
	if err == nil {
		_, err = f.Write(append([]byte(nil), content...)) // a copy, because vfs.File.Write may change it
	}
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := fs.Rename(path+".new", path); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return SyncDir(fs, dir)
}

// MakeDir makes dir and its parents. It syncs the name of dir, and those of its parents
// if this process may do that. A nil fs is that of the operating system.
func MakeDir(fs vfs.FS, dir string) error {
	if fs == nil {
		fs = vfs.Default
	}
	if _, err := fs.Stat(dir); err == nil {
		return nil
	}
	if err := fs.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("make directory: %w", err)
	}
	dir = filepath.Clean(dir)
	if err := SyncDir(fs, filepath.Dir(dir)); err != nil {
		return err
	}
	for parent := filepath.Dir(dir); parent != filepath.Dir(parent); parent = filepath.Dir(parent) {
		if SyncDir(fs, filepath.Dir(parent)) != nil {
			break // owned by another user
		}
	}
	return nil
}

// MakePrivateDir is MakeDir for a data directory itself. A new one is private also on Windows, with all that it will hold.
func MakePrivateDir(fs vfs.FS, dir string) error {
	if _, err := fs.Stat(dir); err == nil {
		return nil
	}
	if err := MakeDir(fs, dir); err != nil || fs != vfs.Default {
		return err
	}
	return filesys.Restrict(dir)
}

// SyncDir makes the names in dir durable. A nil fs is that of the operating system.
func SyncDir(fs vfs.FS, dir string) error {
	if fs == nil {
		fs = vfs.Default
	}
	d, err := fs.OpenDir(dir)
	if err != nil {
		return fmt.Errorf("open %s: %w", dir, err)
	}
	if err := errors.Join(d.Sync(), d.Close()); err != nil {
		return fmt.Errorf("sync %s: %w", dir, err)
	}
	return nil
}

// WrapFull adds ErrDiskFull to errors of a full disk.
func WrapFull(err error) error {
	if errno.IsDiskFull(err) {
		return fmt.Errorf("%w: %w", ErrDiskFull, err)
	}
	return err
}

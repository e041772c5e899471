package volume

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

// syncAll makes a file, or a folder with all below it, durable.
func syncAll(top string) error {
	return filepath.WalkDir(top, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Type()&^fs.ModeDir != 0 {
			return err
		}
		if writable, err := os.OpenFile(name, os.O_WRONLY, 0); err == nil {
			return errors.Join(writable.Sync(), writable.Close())
		}
		file, err := os.Open(name) // a folder, a read-only file or a running program
		if err != nil {
			return err
		}
		return errors.Join(syncReadOnly(file), file.Close())
	})
}

// syncReadOnly syncs what cannot be opened for writing. Windows has no way to do that.
func syncReadOnly(file *os.File) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	return file.Sync()
}

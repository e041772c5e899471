// Package volume keeps the lasting directories of services on one node, and copies them for backups and moves.
//
// The folder has a directory for each service, under its name. Names that begin with a dot are the package's own.
package volume

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/storage/datadir"
)

// FolderName is that of the folder in the data directory.
const FolderName = "volumes"

// removedPrefix begins the name of a directory that is being deleted.
const removedPrefix = ".removed."

// Folder holds the volumes of a node. The caller checks the names of services.
type Folder string

// In returns the folder of a data directory.
func In(dataDir string) Folder { return Folder(filepath.Join(dataDir, FolderName)) }

// Path returns the directory of a service.
func (f Folder) Path(service string) string { return filepath.Join(string(f), service) }

// LockPath returns the file that whoever uses a directory keeps locked.
func (f Folder) LockPath(service string) string { return f.Path(".lock." + service) }

// Has reports whether a service has a directory. An operator may have made that a link to another disk.
func (f Folder) Has(service string) bool {
	info, err := os.Stat(f.Path(service))
	return err == nil && info.IsDir()
}

// List returns the services that have directories.
func (f Folder) List() (services []string, err error) {
	entries, err := os.ReadDir(string(f))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, entry := range entries {
		if name := entry.Name(); !strings.HasPrefix(name, ".") && name != "lost+found" && f.Has(name) {
			services = append(services, name)
		}
	}
	return services, err
}

// Create makes a directory, unless it exists.
func (f Folder) Create(service string) error {
	if err := os.MkdirAll(f.Path(service), 0o700); err != nil {
		return err
	}
	return f.sync()
}

// sync makes the folder's own name durable, and the names in it.
func (f Folder) sync() error {
	return errors.Join(datadir.SyncDir(nil, string(f)), datadir.SyncDir(nil, filepath.Dir(string(f))))
}

// Remove deletes a directory. After a crash, it is whole or gone.
func (f Folder) Remove(service string) error {
	trash := f.Path(removedPrefix + service)
	if err := removeAll(trash); err != nil {
		return err
	}
	if err := os.Rename(f.Path(service), trash); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	return errors.Join(datadir.SyncDir(nil, string(f)), removeAll(trash), os.RemoveAll(f.LockPath(service)))
}

// removeAll also removes what lies in read-only folders.
func removeAll(dir string) error {
	filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			os.Chmod(path, 0o700) // RemoveAll reports what follows from a failure
		}
		return nil
	})
	return os.RemoveAll(dir)
}

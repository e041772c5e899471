// This file manages the runtime's files that can be made again: temporary folders for builds and guests,
// and the caches of builds and of machine code. It gives out no folder while the disk is nearly full.

package runtime

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/state/blob"
)

// spareModules is how many modules keep their machine code without a deployment.
const spareModules = 4

// ErrDiskFull means that the rest of the disk is reserved for the wiki.
var ErrDiskFull = errors.New("the node's disk is nearly full")

// scratchSpace has the runtime's files that can be made again. Its methods are safe for concurrent use.
type scratchSpace struct {
	DataDir  string
	CacheDir string // nodes of one operator may share it
	DiskFull func() bool
}

// WorkRoot returns the folder of all temporary folders in a data directory.
func WorkRoot(dataDir string) string { return filepath.Join(dataDir, "runtime", "work") }

// Clear removes the temporary folders of earlier runs.
func (s scratchSpace) Clear() error { return os.RemoveAll(WorkRoot(s.DataDir)) }

// BuildCache returns the folder in which builds keep what later ones can use.
func (s scratchSpace) BuildCache() string { return filepath.Join(s.CacheDir, "build") }

// CodeCache returns the folder for the machine code of a WebAssembly module.
func (s scratchSpace) CodeCache(artifact blob.ID) string {
	return filepath.Join(s.CacheDir, "code", string(artifact))
}

// InFolder gives do an empty folder, and removes it afterwards.
func (s scratchSpace) InFolder(do func(dir string) error) error {
	if s.DiskFull() {
		return ErrDiskFull
	}
	if err := os.MkdirAll(WorkRoot(s.DataDir), 0o700); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(WorkRoot(s.DataDir), "")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	return do(dir)
}

// EvictCode removes the machine code of modules that are not pinned, except the newest few and those that are
// not older than minAge.
func (s scratchSpace) EvictCode(pinned []blob.ID, minAge time.Duration) (err error) {
	entries, _ := os.ReadDir(s.CodeCache("")) // it appears with the first module
	var spare []fs.FileInfo
	for _, entry := range entries {
		id := blob.ID(entry.Name())
		if info, err := entry.Info(); err == nil && id.Valid() && !slices.Contains(pinned, id) {
			spare = append(spare, info)
		}
	}
	slices.SortFunc(spare, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, info := range spare[min(len(spare), spareModules):] {
		if time.Since(info.ModTime()) > minAge {
			err = errors.Join(err, os.RemoveAll(s.CodeCache(blob.ID(info.Name()))))
		}
	}
	return err
}

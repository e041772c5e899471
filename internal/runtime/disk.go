package runtime

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/blob"
)

// spareModules is how many modules keep their machine code without a deployment.
const spareModules = 4

var errDiskFull = errors.New("the node's disk is nearly full")

func (r *Runtime) workRoot() string { return filepath.Join(r.cfg.DataDir, "runtime", "work") }

func (r *Runtime) codeCache(artifact blob.ID) string {
	return filepath.Join(r.cfg.CacheDir, "code", string(artifact))
}

// inFolder gives do an empty folder, and removes it afterwards.
func (r *Runtime) inFolder(do func(dir string) error) error {
	if r.cfg.Store.DiskFull() {
		return errDiskFull
	}
	if err := os.MkdirAll(r.workRoot(), 0o700); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(r.workRoot(), "")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	return do(dir)
}

// Pinned returns the blobs of all current and previous versions.
func (r *Runtime) Pinned() (ids []blob.ID, err error) {
	records, err := r.table.All() // also those that only a newer release can run
	for _, record := range records {
		for _, v := range record.Value.versions() {
			ids = append(ids, v.blobs()...)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), err
}

// tidy evicts what no version needs, and keeps a second copy of the rest.
func (r *Runtime) tidy() error {
	return errors.Join(r.cfg.Blobs.Sweep(), r.evictCode(), r.cfg.Blobs.Repair(r.ctx))
}

func (r *Runtime) evictCode() error {
	pinned, err := r.Pinned()
	if err != nil {
		return err
	}
	entries, _ := os.ReadDir(r.codeCache("")) // it appears with the first module
	var spare []fs.FileInfo
	for _, entry := range entries {
		id := blob.ID(entry.Name())
		if info, err := entry.Info(); err == nil && id.Valid() && !slices.Contains(pinned, id) {
			spare = append(spare, info)
		}
	}
	slices.SortFunc(spare, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, info := range spare[min(len(spare), spareModules):] {
		if time.Since(info.ModTime()) > slowStartTime { // otherwise it may be on trial
			err = errors.Join(err, os.RemoveAll(r.codeCache(blob.ID(info.Name()))))
		}
	}
	return err
}

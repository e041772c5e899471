// Package windowsfs makes the file system of a test refuse what Windows refuses: to sync a file that is open only for
// reading; to remove, rename or replace a file that is open, or a directory above one; and some names.
package windowsfs

import (
	"errors"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// ErrInUse stands for a sharing violation.
var ErrInUse = errors.New("the file is open, so Windows refuses this")

var badName = regexp.MustCompile(`(?i)[<>:"|?*\x00-\x1f]|[^./][. ]+(/|$)|(^|/)(con|prn|aux|nul|com\d|lpt\d)([./]|$)`)

// FS knows only of the files that were opened through it.
type FS struct {
	vfs.FS

	mu   sync.Mutex
	open map[*file]string // their paths
}

// Wrap adds the refusals to a file system.
func Wrap(inner vfs.FS) *FS { return &FS{FS: inner, open: map[*file]string{}} }

// Unwrap implements vfs.FS.
func (w *FS) Unwrap() vfs.FS { return w.FS }

func clean(name string) string { return path.Join("/", filepath.ToSlash(name)) }

func checkName(op, name string) error {
	if badName.MatchString(clean(name)) {
		return &fs.PathError{Op: op, Path: name, Err: fs.ErrInvalid}
	}
	return nil
}

// checkChange returns an error unless the entry of a name may be made, moved or removed.
func (w *FS) checkChange(op, name string) error {
	below := clean(name) + "/"
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, open := range w.open {
		if strings.HasPrefix(open+"/", below) {
			return &fs.PathError{Op: op, Path: open, Err: ErrInUse}
		}
	}
	return checkName(op, name)
}

func (w *FS) checkMove(from, to string) error {
	return errors.Join(w.checkChange("rename", from), w.checkChange("replace", to))
}

func (w *FS) track(name string, opened vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	f := &file{opened, w}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.open[f] = clean(name)
	return f, nil
}

// Create implements vfs.FS, which first removes a file of that name.
func (w *FS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if err := w.checkChange("create", name); err != nil {
		return nil, err
	}
	opened, err := w.FS.Create(name, category)
	return w.track(name, opened, err)
}

// Open implements vfs.FS.
func (w *FS) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	opened, err := w.FS.Open(name, options...)
	return w.track(name, readOnly{opened}, err)
}

// OpenReadWrite implements vfs.FS.
func (w *FS) OpenReadWrite(name string, category vfs.DiskWriteCategory, options ...vfs.OpenOption) (vfs.File, error) {
	if err := checkName("open", name); err != nil {
		return nil, err
	}
	opened, err := w.FS.OpenReadWrite(name, category, options...)
	return w.track(name, opened, err)
}

// OpenDir implements vfs.FS. The result can be synced, because Pebble skips that on Windows.
func (w *FS) OpenDir(name string) (vfs.File, error) {
	opened, err := w.FS.OpenDir(name)
	return w.track(name, opened, err)
}

// ReuseForWrite implements vfs.FS.
func (w *FS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if err := w.checkMove(from, to); err != nil {
		return nil, err
	}
	opened, err := w.FS.ReuseForWrite(from, to, category)
	return w.track(to, opened, err)
}

// MkdirAll implements vfs.FS.
func (w *FS) MkdirAll(name string, mode fs.FileMode) error {
	if err := checkName("mkdir", name); err != nil {
		return err
	}
	return w.FS.MkdirAll(name, mode)
}

// Rename implements vfs.FS.
func (w *FS) Rename(from, to string) error {
	if err := w.checkMove(from, to); err != nil {
		return err
	}
	return w.FS.Rename(from, to)
}

// Remove implements vfs.FS.
func (w *FS) Remove(name string) error {
	if err := w.checkChange("remove", name); err != nil {
		return err
	}
	return w.FS.Remove(name)
}

// RemoveAll implements vfs.FS.
func (w *FS) RemoveAll(name string) error {
	if err := w.checkChange("remove", name); err != nil {
		return err
	}
	return w.FS.RemoveAll(name)
}

type file struct {
	vfs.File
	fs *FS
}

func (f *file) Close() error {
	f.fs.mu.Lock()
	delete(f.fs.open, f)
	f.fs.mu.Unlock()
	return f.File.Close()
}

type readOnly struct{ vfs.File }

func (readOnly) Sync() error                { return fs.ErrPermission }
func (readOnly) SyncData() error            { return fs.ErrPermission }
func (readOnly) SyncTo(int64) (bool, error) { return false, fs.ErrPermission }

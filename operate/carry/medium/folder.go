package medium

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/storage/datadir"
)

const (
	// Subfolder has the files, so that they stay apart from whatever else is on the stick.
	Subfolder  = "erwik-carry"
	tempSuffix = ".tmp"
	// maxEntries leaves room for the file that macOS puts beside each.
	maxEntries = 4 * MaxFiles
)

// Folder is a [Medium]. It touches only regular files with names of its own, and follows no link out of the stick.
type Folder struct{ root *os.Root }

// Open opens a folder, which must exist: a missing one mostly means that the stick is not mounted.
func Open(dir string) (*Folder, error) {
	if full, err := filepath.Abs(dir); err == nil && filepath.Base(full) == Subfolder {
		dir = filepath.Dir(full)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("%w; mount the stick, and name a folder on it", err)
	}
	if info, err := root.Lstat(Subfolder); err == nil && !info.IsDir() {
		return nil, errors.Join(fmt.Errorf("%s is no folder; remove it", filepath.Join(dir, Subfolder)), root.Close())
	}
	return &Folder{root}, nil
}

// Close lets the stick be unmounted.
func (f *Folder) Close() error { return f.root.Close() }

// List also removes what an interrupted Write has left.
func (f *Folder) List() (names []string, err error) {
	dir, err := f.root.Open(Subfolder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	entries, err := dir.ReadDir(maxEntries)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	for _, entry := range entries {
		name, isTemp := strings.CutSuffix(entry.Name(), tempSuffix)
		switch {
		case !isName(name) || !entry.Type().IsRegular():
		case isTemp:
			_ = f.root.Remove(filepath.Join(Subfolder, entry.Name())) // a stick that is write-protected can still be read
		default:
			names = append(names, name)
		}
	}
	if len(entries) == maxEntries || len(names) > MaxFiles {
		return nil, fmt.Errorf("%s has more than %d files; delete that folder", dir.Name(), MaxFiles)
	}
	return names, nil
}

func pathOf(name string) (string, error) {
	if !isName(name) {
		return "", fmt.Errorf("%.100q is no name of a carried file", name)
	}
	return filepath.Join(Subfolder, name), nil
}

// Read implements [Medium].
func (f *Folder) Read(name string, maxBytes int) ([]byte, error) {
	path, err := pathOf(name)
	if err != nil {
		return nil, err
	}
	file, err := f.root.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var data bytes.Buffer
	_, err = data.ReadFrom(io.LimitReader(file, int64(maxBytes)))
	return data.Bytes(), err
}

// Write implements [Medium].
func (f *Folder) Write(name string, data []byte) error {
	path, err := pathOf(name)
	if err != nil {
		return err
	}
	err = f.writeSynced(path+tempSuffix, data)
	if err == nil {
		err = f.root.Rename(path+tempSuffix, path)
	}
	if err != nil {
		_ = f.root.Remove(path + tempSuffix) // or the next List does
	}
	if errno.IsDiskFull(err) {
		return ErrFull
	}
	return err
}

func (f *Folder) writeSynced(path string, data []byte) error {
	if err := f.root.MkdirAll(Subfolder, 0o777); err != nil {
		return err
	}
	file, err := f.root.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return errors.Join(err, file.Sync(), file.Close())
}

// Remove implements [Medium].
func (f *Folder) Remove(name string) error {
	path, err := pathOf(name)
	if err != nil {
		return err
	}
	if err := f.root.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Sync implements [Medium]. Some file systems cannot sync a folder.
func (f *Folder) Sync() error {
	for _, dir := range []string{filepath.Join(f.root.Name(), Subfolder), f.root.Name()} {
		err := datadir.SyncDir(nil, dir)
		if err != nil && !errors.Is(err, errors.ErrUnsupported) && !errors.Is(err, syscall.EINVAL) {
			return err
		}
	}
	return nil
}

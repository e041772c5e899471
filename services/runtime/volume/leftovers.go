package volume

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/services/runtime/stray"
)

const (
	// leftoverTime is how long the stray files of an instance outlast it.
	leftoverTime = 24 * time.Hour
	// maxLeftovers bounds the instances of one service whose files are kept.
	maxLeftovers = 4
)

// Leftovers is the folder with the stray files of a service's last instances, so that a mount can still take them.
// Each instance has a folder in it, named after the time of its end. The zero value holds nothing.
type Leftovers string

func leftoverRoot(dataDir string) string { return filepath.Join(dataDir, "runtime", "stray") }

// LeftoversOf returns those of a service.
func LeftoversOf(dataDir, service string) Leftovers {
	return Leftovers(filepath.Join(leftoverRoot(dataDir), service))
}

// instances returns their folders, the newest first.
func (l Leftovers) instances() (all []Dir) {
	entries, _ := os.ReadDir(string(l)) // it appears with the first one
	for _, entry := range slices.Backward(entries) {
		all = append(all, Dir(filepath.Join(string(l), entry.Name())))
	}
	return all
}

// IsEmpty reports whether no instance has left files.
func (l Leftovers) IsEmpty() bool { return len(l.instances()) == 0 }

// Add returns the folder for an instance that has just ended. At the limit it replaces the newest one, because in a
// crash loop the oldest has the data.
func (l Leftovers) Add() (Dir, error) {
	if earlier := l.instances(); len(earlier) >= maxLeftovers {
		if err := removeAll(string(earlier[0])); err != nil {
			return "", err
		}
	}
	dir := filepath.Join(string(l), fmt.Sprintf("%020d", time.Now().UnixNano()))
	return Dir(dir), os.MkdirAll(dir, 0o700)
}

// Keep gives a folder a file that is about to be deleted.
func (d Dir) Keep(name, from string) error {
	to := d.Path(name)
	if err := cmp.Or(os.MkdirAll(filepath.Dir(to), 0o755), os.RemoveAll(to)); err != nil {
		return err
	}
	if os.Link(from, to) == nil {
		return nil
	}
	return copyAll(from, to)
}

// filesOf returns the files that a mount would keep.
func (d Dir) filesOf(mount string) (names []string) {
	fs.WalkDir(os.DirFS(string(d)), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() && stray.Within(placeOf(mount), name) {
			names = append(names, name)
		}
		return nil
	})
	return names
}

// newest returns the last instance that has left files of a mount, and those files.
func (l Leftovers) newest(mount string) (Dir, []string) {
	for _, instance := range l.instances() {
		if names := instance.filesOf(mount); len(names) > 0 {
			return instance, names
		}
	}
	return "", nil
}

// Has reports whether an instance has left files of a mount.
func (l Leftovers) Has(mount string) bool {
	_, names := l.newest(mount)
	return len(names) > 0
}

// Restore lays the newest files of a mount over the file or folder onto, and forgets them once save has succeeded.
// It never mixes the files of two instances, since they may be parts of databases.
func (l Leftovers) Restore(mount, onto string, save func() error) error {
	instance, names := l.newest(mount)
	for _, name := range names {
		rest := strings.TrimPrefix(name, placeOf(mount))
		if err := Dir(filepath.Dir(onto)).Keep(filepath.Base(onto)+rest, instance.Path(name)); err != nil {
			return err
		}
	}
	if len(names) > 0 {
		if err := copyShape(instance.Path(mount), onto); err != nil {
			return err
		}
	}
	if err := save(); err != nil {
		return err
	}
	for _, name := range names {
		if err := os.Remove(instance.Path(name)); err != nil {
			return err
		}
	}
	return nil
}

// SetAside moves all files of a mount below [AsideName], and reports whether there were any.
func (l Leftovers) SetAside(mount string, to Dir) (found bool, err error) {
	for l.Has(mount) {
		aside, err := to.Aside()
		if err != nil {
			return found, err
		}
		if err := l.Restore(mount, aside.Path(mount), func() error { return syncAll(string(aside)) }); err != nil {
			return found, err
		}
		found = true
	}
	return found, nil
}

// CopyTo replaces other leftovers with these.
func (l Leftovers) CopyTo(other Leftovers) error {
	if err := other.Remove(); err != nil || l.IsEmpty() {
		return err
	}
	err := fs.WalkDir(os.DirFS(string(l)), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		return Dir(other).Keep(name, Dir(l).Path(name))
	})
	if err != nil {
		return err
	}
	return copyShape(string(l), string(other))
}

// Remove deletes all of them.
func (l Leftovers) Remove() error { return removeAll(string(l)) }

// ExpireLeftovers deletes those of all services that have had their day, or that keep the wiki from saving.
func ExpireLeftovers(dataDir string, diskFull bool) (err error) {
	services, _ := os.ReadDir(leftoverRoot(dataDir)) // it appears with the first one
	for _, service := range services {
		for _, instance := range LeftoversOf(dataDir, service.Name()).instances() {
			ended, _ := strconv.ParseInt(filepath.Base(string(instance)), 10, 64)
			if diskFull || time.Since(time.Unix(0, ended)) > leftoverTime {
				err = errors.Join(err, removeAll(string(instance)))
				os.Remove(filepath.Dir(string(instance))) // if it is empty
			}
		}
	}
	return err
}

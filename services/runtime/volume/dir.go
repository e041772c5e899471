package volume

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/erwik/erwik/storage/datadir"
)

// OwnPrefix begins the names in a volume that are not its program's.
const OwnPrefix = ".erwik-"

// Dir is the volume of one service. Whoever changes it must keep its program from running.
type Dir string

// Dir returns the volume of a service.
func (f Folder) Dir(service string) Dir { return Dir(f.Path(service)) }

// Path returns the place of a mount.
func (d Dir) Path(mount string) string { return filepath.Join(string(d), filepath.FromSlash(mount)) }

// move gives a file or folder the place of a mount. After a crash, it is there whole or not at all.
func (d Dir) move(mount, from string) error {
	partial, place := d.Path(OwnPrefix+"partial"), d.Path(mount)
	if err := removeAll(partial); err != nil {
		return err
	}
	defer removeAll(partial)
	err := os.Rename(from, partial)
	if errors.Is(err, syscall.EXDEV) { // the volume is on another disk
		err = copyAll(from, partial)
	}
	if err != nil {
		return err
	}
	if err := cmp.Or(syncAll(partial), os.MkdirAll(filepath.Dir(place), 0o755)); err != nil {
		return err
	}
	if err := os.Rename(partial, place); err != nil {
		return err
	}
	return cmp.Or(datadir.SyncDir(nil, filepath.Dir(place)), datadir.SyncDir(nil, string(d)))
}

func copyAll(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	info, err := source.Stat()
	if err != nil {
		return err
	}
	if info.IsDir() {
		return cmp.Or(os.CopyFS(to, os.DirFS(from)), copyShape(from, to))
	}
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode())
	if err != nil {
		return err
	}
	_, err = target.ReadFrom(source)
	return errors.Join(err, target.Close(), os.Chtimes(to, time.Time{}, info.ModTime()), matchAttributes(from, to))
}

package volume

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/erwik/erwik/storage/datadir"
)

// Links has the targets of the symbolic links to a volume's files, by the paths of the links. Many programs save a
// file by renaming a new one over it, and so replace its link. Only a working directory outside the volume needs this.
type Links map[string]string

// WriteBack gives each file that has replaced a link to the link's target. Calls must not overlap.
func (l Links) WriteBack() (err error) {
	for link, target := range l {
		if isNewer(link, target) {
			err = errors.Join(err, replace(target, link))
		}
	}
	return err
}

func isNewer(link, target string) bool {
	saved, err := os.Lstat(link)
	if err != nil || !saved.Mode().IsRegular() {
		return false
	}
	kept, err := os.Stat(target)
	return err != nil || !os.SameFile(saved, kept) && !isCopy(saved, kept)
}

// replace makes a hard link, which also gets what is written in place later, or else a copy.
func replace(target, with string) error {
	next := filepath.Join(filepath.Dir(target), OwnPrefix+"next")
	os.Remove(next) // of a crash
	defer os.Remove(next)
	if os.Link(with, next) != nil {
		if err := copyAll(with, next); err != nil {
			return err
		}
	}
	if err := syncAll(next); err != nil {
		return err
	}
	return cmp.Or(os.Rename(next, target), datadir.SyncDir(nil, filepath.Dir(target)))
}

// settleTime is how old a file must be before its time tells it from the next save.
const settleTime = time.Second

func isCopy(saved, kept fs.FileInfo) bool {
	return saved.Size() == kept.Size() && saved.ModTime().Equal(kept.ModTime()) && time.Since(saved.ModTime()) > settleTime
}

package volume

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/erwik/erwik/services/runtime/stray"
	"github.com/erwik/erwik/storage/datadir"
)

const (
	// mountsName is the file that lists the mounts that a volume has had, so that a lost one is not taken for new.
	mountsName = OwnPrefix + "mounts"
	// deletedName is the file that lists those that the program has deleted, or has never made.
	deletedName = OwnPrefix + "deleted"
	// AsideName is the folder for the files of an instance whose place is taken.
	AsideName = OwnPrefix + "aside"
)

var errLost = errors.New("the volume has lost this folder; restore it, or create it there to start empty")

// mounts returns the lines of that file. Without it, a mount counts as seeded if it exists.
func (d Dir) mounts() []string { return d.lines(mountsName) }

func (d Dir) lines(name string) []string {
	text, _ := os.ReadFile(d.Path(name))
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
}

func (d Dir) writeLines(name string, lines []string) error {
	return datadir.WriteFile(nil, string(d), name, []byte(strings.Join(lines, "\n")+"\n"))
}

// IsDeleted reports whether a mount is absent because its program wants that.
func (d Dir) IsDeleted(mount string) bool {
	return d.isAbsent(mount) && slices.Contains(d.lines(deletedName), placeOf(mount))
}

func placeOf(mount string) string { return strings.TrimPrefix(path.Clean(mount), "/") }

func (d Dir) isAbsent(mount string) bool {
	_, err := os.Lstat(d.Path(mount))
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// Lacks reports whether a mount is still to be seeded: it is new, or exists only as the folder above other mounts.
func (d Dir) Lacks(mount string) bool {
	place, known := placeOf(mount), d.mounts()
	if d.isAbsent(mount) {
		return !slices.Contains(known, place+"/") && !d.IsDeleted(mount)
	}
	isBelow := func(other string) bool { return stray.Within(place, other) }
	return !stray.Covered(known, place) && slices.ContainsFunc(known, isBelow)
}

// Seed moves a file or folder to a mount that the volume lacks. The mounts below it stay as they are.
func (d Dir) Seed(mount, from string) error {
	switch {
	case !d.Lacks(mount):
		return nil
	case d.isAbsent(mount):
		return d.move(mount, from)
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	err = matchAttributes(from, d.Path(mount))
	known := d.mounts()
	for _, entry := range entries {
		inner := path.Join(placeOf(mount), entry.Name())
		if !stray.Covered(known, inner) && (entry.IsDir() || d.isAbsent(inner)) {
			err = errors.Join(err, d.Seed(inner, filepath.Join(from, entry.Name())))
		}
	}
	return err
}

// Provide ends the seeding of a mount. If nothing is there, it makes an empty folder, or that above a file.
func (d Dir) Provide(mount string, isFile bool) error {
	if info, err := os.Stat(d.Path(mount)); err == nil {
		isFile = !info.IsDir()
	} else if !d.Lacks(mount) && !d.IsDeleted(mount) {
		return errLost
	}
	line, folder := placeOf(mount)+"/", d.Path(mount)
	if isFile {
		line, folder = placeOf(mount), filepath.Dir(folder)
	}
	known := d.mounts()
	if err := os.MkdirAll(folder, 0o755); err != nil || slices.Contains(known, line) {
		return err
	}
	if err := datadir.SyncDir(nil, filepath.Dir(folder)); err != nil {
		return err
	}
	return d.writeLines(mountsName, append(known, line))
}

// Aside returns a new folder below [AsideName].
func (d Dir) Aside() (Dir, error) {
	if err := os.MkdirAll(d.Path(AsideName), 0o700); err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp(d.Path(AsideName), time.Now().UTC().Format("2006-01-02T150405-"))
	return Dir(dir), err
}

// Package filetree opens a folder, a zip archive or a single file as one tree of files.
//
// No path leads out of the tree. An archive is checked against its limits before anything is unpacked, and the
// archives that it only wraps are opened as well.
package filetree

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/wiki/importer/report"
)

// Tree has the files of a folder, of a zip archive, or of the folder around a single file.
type Tree struct {
	fs.FS
	Dir      string  // on the disk; empty for an archive
	Only     string  // the single file that is imported, if any
	Refused  []error // entries of an archive that FS lacks
	Warnings []string
	closers  []io.Closer
}

// IsArchive reports whether a file is to be unpacked. Documents such as .docx are zip files, too.
func IsArchive(file string) bool { return strings.EqualFold(filepath.Ext(file), ".zip") }

// Open opens a folder, a zip archive or a single file. encoding is that of the names in an
// archive which are not UTF-8; it may be empty. The caller closes the tree.
func Open(path, encoding string) (*Tree, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		return OpenDirectory(path)
	}
	if IsArchive(path) {
		return openArchive(path, encoding)
	}
	path, err = filepath.EvalSymlinks(path)
	if err != nil {
		return nil, err
	}
	t, err := OpenDirectory(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	t.Only = filepath.Base(path)
	return t, nil
}

// OpenDirectory opens a folder. No link leads out of it. The caller closes the tree.
func OpenDirectory(dir string) (*Tree, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	return &Tree{FS: root.FS(), Dir: dir, closers: []io.Closer{root}}, nil
}

// Close releases the files of the tree.
func (t *Tree) Close() (err error) {
	for _, c := range t.closers {
		err = errors.Join(err, c.Close())
	}
	return err
}

// HasFile reports whether a name is that of a regular file.
func (t *Tree) HasFile(name string) bool {
	info, err := fs.Lstat(t.FS, name)
	return err == nil && info.Mode().IsRegular()
}

// Content returns the content of a file and its size. The error is a *report.Refusal for an entry of an archive
// that is damaged or too large.
func (t *Tree) Content(name string) (File, int64, error) {
	file, err := t.Open(name)
	if err != nil {
		return nil, 0, err
	}
	if onDisk, ok := file.(*os.File); ok {
		return WithSize(onDisk, nil)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, 0, err
	}
	if info.Size() > filesize.Max {
		return nil, 0, RefuseSize(name, info.Size())
	}
	content, size, err := unpack(file, info.Size())
	if isDamage(err) {
		return nil, 0, report.NewRefusal(name, fmt.Errorf("it is damaged in the archive (%w); download or pack it again", err))
	}
	return content, size, err
}

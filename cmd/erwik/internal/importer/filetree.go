package importer

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/report"
	"github.com/erwik/erwik/storage"
)

// tree has the files of a folder, of a zip archive, or of the folder around a single file.
type tree struct {
	fs.FS
	dir      string  // on the disk; empty for an archive
	only     string  // the single file that is imported, if any
	refused  []error // entries of an archive that FS lacks
	warnings []string
	closers  []io.Closer
}

// isArchive reports whether a file is to be unpacked. Documents such as .docx are zip files, too.
func isArchive(file string) bool { return strings.EqualFold(filepath.Ext(file), ".zip") }

// openTree opens a folder, a zip archive or a single file. encoding is that of the names in an
// archive which are not UTF-8; it may be empty. The caller closes the tree.
func openTree(path, encoding string) (*tree, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		return openDirectory(path)
	}
	if isArchive(path) {
		return openArchive(path, encoding)
	}
	path, err = filepath.EvalSymlinks(path)
	if err != nil {
		return nil, err
	}
	t, err := openDirectory(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	t.only = filepath.Base(path)
	return t, nil
}

// openDirectory opens a folder. No link leads out of it. The caller closes the tree.
func openDirectory(dir string) (*tree, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	return &tree{FS: root.FS(), dir: dir, closers: []io.Closer{root}}, nil
}

// Close releases the files of the tree.
func (t *tree) Close() (err error) {
	for _, c := range t.closers {
		err = errors.Join(err, c.Close())
	}
	return err
}

// hasFile reports whether a name is that of a regular file.
func (t *tree) hasFile(name string) bool {
	info, err := fs.Lstat(t.FS, name)
	return err == nil && info.Mode().IsRegular()
}

// content returns the content of a file and its size. The error is a *report.Refusal for an entry of an archive
// that is damaged or too large.
func (t *tree) content(name string) (openFile, int64, error) {
	file, err := t.Open(name)
	if err != nil {
		return nil, 0, err
	}
	if onDisk, ok := file.(*os.File); ok {
		return withSize(onDisk, nil)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, 0, err
	}
	if info.Size() > storage.MaxFile {
		return nil, 0, refuseSize(name, info.Size())
	}
	content, size, err := unpack(file, info.Size())
	if isDamage(err) {
		return nil, 0, report.NewRefusal(name, fmt.Errorf("it is damaged in the archive (%w); download or pack it again", err))
	}
	return content, size, err
}

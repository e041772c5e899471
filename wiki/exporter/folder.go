package exporter

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"

	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/wiki/manifest"
)

const (
	// ReplacedFolder has the files that an export has replaced, although the node lacked their versions, or
	// somebody had added or changed them.
	ReplacedFolder = ".erwik.replaced"
	// partPrefix begins the name of a file that is being written.
	partPrefix = ".erwik.part."
)

// folder is the directory of an export. No path leads out of it.
type folder struct {
	*os.Root
	caseless bool                        // the disk ignores case
	written  map[string][]string         // paths, by their folded spelling
	bySum    map[string][]string         // the same paths, by the SHA-256 of their content
	earlier  map[string][]manifest.Entry // those of the last export, by their folded paths
	replaced []string                    // paths whose earlier files are in ReplacedFolder
	stripped []string                    // paths that have lost their owner or some attributes
}

// pathError means that the folder cannot store a file under one path. It can still store others.
type pathError struct{ error }

func openFolder(dir string) (*folder, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("export: %w\n  Choose a folder in which you can write", err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("export: %w", err)
	}
	caseless, err := filesys.IgnoresCase(root, partPrefix)
	if err != nil {
		return nil, fmt.Errorf("export: %w\n  Choose a folder in which you can write", errors.Join(err, root.Close()))
	}
	return &folder{Root: root, caseless: caseless, written: map[string][]string{}, bySum: map[string][]string{}, earlier: map[string][]manifest.Entry{}}, nil
}

// write replaces a file once all of its content has come, and returns its SHA-256. With keepOld, other content
// moves to ReplacedFolder.
func (f *folder) write(file string, content io.Reader, keepOld bool) (string, error) {
	temporary := path.Join(path.Dir(file), partPrefix+rand.Text())
	out, err := f.begin(file, temporary)
	if err != nil {
		return "", blamePath(err)
	}
	sum, err := checksum(io.TeeReader(content, out))
	err = errors.Join(err, out.Close())
	if err == nil && keepOld {
		err = blamePath(f.moveAside(file, sum))
	}
	if err == nil {
		err = blamePath(f.Rename(temporary, file))
	}
	if err != nil {
		return "", errors.Join(err, f.Remove(temporary))
	}
	key := filesys.Fold(file)
	f.written[key] = append(f.written[key], file)
	f.bySum[sum] = append(f.bySum[sum], file)
	return sum, nil
}

// moveAside keeps a file under its checksum, unless that is the one of its successor.
func (f *folder) moveAside(file, successor string) error {
	sum, err := f.sumOf(file)
	if errors.Is(err, os.ErrNotExist) || err == nil && (sum == successor || sum == "") {
		return nil
	}
	if err != nil {
		return err
	}
	aside := path.Join(ReplacedFolder, manifest.WithSuffix(file, "."+sum[:12]))
	if err := f.MkdirAll(path.Dir(aside), 0o700); err != nil {
		return err
	}
	f.replaced = append(f.replaced, file)
	return f.Rename(file, aside)
}

// begin creates the temporary file for a new version. Nobody can read it who could not read the old one.
func (f *folder) begin(file, temporary string) (*os.File, error) {
	if err := f.MkdirAll(path.Dir(file), 0o755); err != nil {
		return nil, err
	}
	mode := os.FileMode(0o666)
	old, err := f.Stat(file)
	switch {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		if target, linkErr := f.Readlink(file); linkErr == nil {
			err = fmt.Errorf("%s is a symbolic link to %q: %w", file, target, err)
		}
		return nil, err
	default:
		mode = 0o600 // until it has the attributes of the old file
	}
	out, err := f.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err == nil && old != nil && filesys.CopyAttributes(f.Root, file, out) != nil {
		f.stripped = append(f.stripped, file)
	}
	return out, err
}

func blamePath(err error) error {
	if err == nil || errno.IsDiskFull(err) {
		return err
	}
	return pathError{err}
}

func checksum(content io.Reader) (string, error) {
	sum := sha256.New()
	_, err := io.Copy(sum, content)
	return hex.EncodeToString(sum.Sum(nil)), err
}

// sumOf returns the SHA-256 of a regular file, and "" for anything else.
func (f *folder) sumOf(file string) (string, error) {
	info, err := f.Lstat(file)
	if err != nil || !info.Mode().IsRegular() {
		return "", err
	}
	in, err := f.Open(file)
	if err != nil {
		return "", err
	}
	defer in.Close()
	return checksum(in)
}

// earlierAt returns the entry of the last export to which a path leads, in any spelling.
func (f *folder) earlierAt(file string) (found manifest.Entry, listed bool) {
	for _, entry := range f.earlier[filesys.Fold(file)] {
		if entry.Path == file {
			return entry, true
		}
		if f.sameFile(file, entry.Path) {
			found, listed = entry, true
		}
	}
	return found, listed
}

// isChanged reports whether the file of an entry has other content than was exported.
func (f *folder) isChanged(entry manifest.Entry) bool {
	sum, err := f.sumOf(entry.Path)
	return err == nil && sum != entry.SHA256
}

// hasWritten reports whether a file with some checksum is one that this export has written, under any path.
func (f *folder) hasWritten(file, sum string) bool {
	return f.hasWrittenName(file) || slices.ContainsFunc(f.bySum[sum], func(other string) bool { return f.sameFile(file, other) })
}

// hasWrittenName reports whether this export has written a path, in any spelling that leads to the same file.
func (f *folder) hasWrittenName(file string) bool {
	return slices.ContainsFunc(f.written[filesys.Fold(file)], func(other string) bool { return f.sameFile(file, other) })
}

// sameFile reports whether two paths lead to one file, by their spelling or through a link.
func (f *folder) sameFile(a, b string) bool {
	if f.caseless && filesys.SameButForCase(a, b) {
		return true
	}
	first, err := f.Stat(a)
	if err != nil {
		return false
	}
	second, err := f.Stat(b)
	return err == nil && os.SameFile(first, second)
}

// prune removes a file, and the directories that it leaves empty.
func (f *folder) prune(file string) error {
	if err := f.Remove(file); err != nil {
		return err
	}
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		info, err := f.Lstat(dir)
		if err != nil || !info.IsDir() || f.Remove(dir) != nil {
			break
		}
	}
	return nil
}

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
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/errno"
)

// folder is the directory of an export. No path leads out of it.
type folder struct {
	*os.Root
	written map[string]string   // paths, by their lower case
	bySum   map[string][]string // the same paths, by the SHA-256 of their content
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
	return &folder{Root: root, written: map[string]string{}, bySum: map[string][]string{}}, nil
}

// write replaces a file once all of its content has come, and returns its SHA-256.
func (f *folder) write(file string, content io.Reader) (string, error) {
	temporary := path.Join(path.Dir(file), ".erwik.part."+rand.Text())
	out, err := f.begin(file, temporary)
	if err != nil {
		return "", blamePath(err)
	}
	sum, err := checksum(io.TeeReader(content, out))
	err = errors.Join(err, out.Close())
	if err == nil {
		err = blamePath(f.Rename(temporary, file))
	}
	if err != nil {
		return "", errors.Join(err, f.Remove(temporary))
	}
	f.written[strings.ToLower(file)] = file
	f.bySum[sum] = append(f.bySum[sum], file)
	return sum, nil
}

// begin creates the temporary file for a new version. Nobody can read it who could not read the old one.
func (f *folder) begin(file, temporary string) (*os.File, error) {
	if err := f.MkdirAll(path.Dir(file), 0o755); err != nil {
		return nil, err
	}
	if other := f.written[strings.ToLower(file)]; other != "" && f.sameFile(other, file) {
		return nil, fmt.Errorf("same name as %q in this folder", other)
	}
	mode := os.FileMode(0o666)
	old, err := f.Stat(file)
	switch {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		return nil, err
	case old.IsDir():
		return nil, fmt.Errorf("%s is a directory", file)
	default:
		mode = old.Mode().Perm()
	}
	return f.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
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

// hasWritten reports whether a file with some checksum is one that this export has written, under any path.
func (f *folder) hasWritten(file, sum string) bool {
	return slices.ContainsFunc(f.bySum[sum], func(other string) bool { return f.sameFile(file, other) })
}

// sameFile reports whether two paths lead to one file. On macOS and Windows, they may differ in case.
func (f *folder) sameFile(a, b string) bool {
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

// harmlessDash matches a part of a path whose escaped dash no program takes for an option, and that has no other escape.
var harmlessDash = regexp.MustCompile(`^%2D(-?[^-A-Za-z%]|--)[^%]*$`)

// withDashes writes the dashes that begin names such as ----.jpg, so that links to them work in other programs. A file
// that an earlier export has written keeps its name.
func (f *folder) withDashes(file string) string {
	parts := strings.Split(file, "/")
	for i, part := range parts {
		if !harmlessDash.MatchString(part) {
			continue
		}
		if _, err := f.Lstat(path.Join(parts[:i+1]...)); err != nil {
			parts[i] = "-" + strings.TrimPrefix(part, "%2D")
		}
	}
	return strings.Join(parts, "/")
}

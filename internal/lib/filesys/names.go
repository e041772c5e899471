// Package filesys deals with what differs between file systems: which names they take and tell apart, and how they
// say who may read a file.
//
// It also recognises the copies of a file that editors and sync programs leave behind.
package filesys

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// IgnoresCase reports whether names that differ only in capitals lead to one file. It tries that with a file whose
// name begins with prefix, by which the caller knows what a crash has left. Inode numbers would not tell: some drivers
// give each spelling its own.
func IgnoresCase(root *os.Root, prefix string) (bool, error) {
	letters := rand.Text()
	name := prefix + strings.ToLower(letters)
	if err := root.WriteFile(name, nil, 0o600); err != nil {
		return false, err
	}
	_, err := root.Lstat(prefix + letters)
	if errors.Is(err, fs.ErrNotExist) {
		return false, root.Remove(name)
	}
	return true, errors.Join(err, root.Remove(name))
}

// Fold returns one key for all spellings that some disk takes for the same name.
func Fold(name string) string { return cases.Fold().String(norm.NFC.String(name)) }

// SameButForCase reports whether two names are one on any disk that ignores case. It is narrower than [Fold], because
// most of those keep ß and ss apart.
func SameButForCase(a, b string) bool {
	return strings.EqualFold(norm.NFC.String(a), norm.NFC.String(b))
}

// Accepts reports whether the disk stores a name as it is. It tries that in a directory whose name begins with prefix.
func Accepts(root *os.Root, prefix, name string) (accepted bool, err error) {
	dir := prefix + rand.Text()
	if err := root.Mkdir(dir, 0o700); err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, root.RemoveAll(dir)) }()
	err = root.WriteFile(path.Join(dir, name), nil, 0o600)
	if err != nil && !isBadName(err) {
		return false, err
	}
	entries, err := fs.ReadDir(root.FS(), dir) // FAT drops a final dot without an error
	return len(entries) == 1 && SameButForCase(entries[0].Name(), name), err
}

// isBadName knows the errors by which drivers refuse a name in a directory that can be written.
func isBadName(err error) bool {
	for _, refusal := range []error{fs.ErrNotExist, syscall.EPERM, syscall.EINVAL, syscall.EILSEQ} {
		if errors.Is(err, refusal) {
			return true
		}
	}
	return false
}

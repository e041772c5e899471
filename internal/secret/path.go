package secret

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage/datadir"
)

// maxCompared is the size of the largest secret file, in bytes.
const maxCompared = 1 << 20

// Files lists the secret files of a node's settings. They need not exist yet.
type Files []string

// Check returns an [*Error] if a path leads to one of the files, to a copy of one, or to the place of one.
func (secrets Files) Check(path string) error {
	info, err := os.Stat(path)
	for _, secret := range secrets {
		if samePlace(path, secret) || err == nil && sameContent(path, info, secret) {
			return &Error{Kind: Setting}
		}
	}
	return nil
}

// samePlace ignores case, as some file systems do.
func samePlace(a, b string) bool {
	if !strings.EqualFold(filepath.Base(a), filepath.Base(b)) {
		return false
	}
	return strings.EqualFold(Resolve(a), Resolve(b))
}

func sameContent(path string, info os.FileInfo, secret string) bool {
	other, err := os.Stat(secret)
	switch {
	case err != nil:
		return false
	case os.SameFile(info, other):
		return true
	case !info.Mode().IsRegular() || !other.Mode().IsRegular() || info.Size() != other.Size() || info.Size() == 0:
		return false
	}
	return bytes.Equal(readStart(path, maxCompared), readStart(secret, maxCompared))
}

// readStart returns nothing for a file that cannot be read.
func readStart(path string, size int64) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	start, _ := io.ReadAll(io.LimitReader(file, size))
	return start
}

// Resolve returns an absolute path without symbolic links, as far as the path exists.
func Resolve(path string) string {
	if full, err := filepath.Abs(path); err == nil {
		path = full
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	parent := filepath.Dir(path)
	if parent == path {
		return path
	}
	return filepath.Join(Resolve(parent), filepath.Base(path))
}

// Digests stands for [Files] before a client, which can recognise the paths but not read them.
type Digests []string

// Digests returns the digests of the files' present locations.
func (secrets Files) Digests() Digests {
	digests := Digests{}
	for _, secret := range secrets {
		digests = append(digests, digestOf(secret))
	}
	return digests
}

// Check returns an [*Error] if a path leads to one of the files.
func (digests Digests) Check(path string) error {
	if len(digests) > 0 && slices.Contains(digests, digestOf(path)) {
		return &Error{Kind: Setting}
	}
	return nil
}

func digestOf(path string) string {
	sum := sha256.Sum256([]byte(Resolve(path)))
	return hex.EncodeToString(sum[:])
}

// CheckData returns an [*Error] if a file lies in a data directory, or in a copy of one. It looks no higher than
// the folder top, to which file is relative.
func CheckData(top, file string) error {
	if filepath.Base(file) == datadir.OperatorKeyName {
		return &Error{Kind: NodeData}
	}
	for dir := filepath.Dir(file); ; dir = filepath.Dir(dir) {
		if isDataDirectory(filepath.Join(top, dir)) {
			return &Error{Kind: NodeData}
		}
		if dir == filepath.Dir(dir) {
			return nil
		}
	}
}

func isDataDirectory(dir string) bool {
	return isFormat(readStart(filepath.Join(dir, datadir.FormatName), int64(len(datadir.UnfinishedText))))
}

func isFormat(start []byte) bool { return bytes.HasPrefix(start, []byte("erwik data directory, ")) }

// CheckDataIn is [CheckData] for a file of an archive.
func CheckDataIn(archive fs.FS, file string) error {
	if path.Base(file) == datadir.OperatorKeyName {
		return &Error{Kind: NodeData}
	}
	for dir := file; dir != "."; {
		dir = path.Dir(dir)
		format, err := archive.Open(path.Join(dir, datadir.FormatName))
		if err != nil {
			continue
		}
		start, _ := io.ReadAll(io.LimitReader(format, int64(len(datadir.UnfinishedText)))) // a folder has none
		format.Close()
		if isFormat(start) {
			return &Error{Kind: NodeData}
		}
	}
	return nil
}

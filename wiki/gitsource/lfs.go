package gitsource

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
)

// MaxPointer is the greatest size of a Git LFS pointer.
const MaxPointer = 1024

var lfsPointer = regexp.MustCompile(`^version https://(?:git-lfs|hawser)\.github\.com/spec/v1\r?\n(?:ext-.*\n)*oid sha256:([0-9a-f]{64})\r?\nsize \d+\s*$`)

var errNoLFSObject = errors.New("skipped, because it is a Git LFS pointer whose content is missing or damaged; run git lfs fetch --all in a clone, and import that")

// OpenLFS opens the object of a repository for which a Git LFS pointer stands. It returns nil and
// no error if content is no pointer.
func OpenLFS(repository string, content []byte) (*os.File, error) {
	found := lfsPointer.FindSubmatch(content)
	if found == nil {
		return nil, nil
	}
	_, common, err := gitFolders(repository)
	if err != nil {
		return nil, errNoLFSObject
	}
	oid := string(found[1])
	object, err := os.Open(filepath.Join(common, "lfs", "objects", oid[:2], oid[2:4], oid))
	if err != nil {
		return nil, errNoLFSObject
	}
	sum := sha256.New()
	if _, err = io.Copy(sum, object); err == nil {
		_, err = object.Seek(0, io.SeekStart)
	}
	if err != nil || hex.EncodeToString(sum.Sum(nil)) != oid {
		return nil, errors.Join(errNoLFSObject, err, object.Close())
	}
	return object, nil
}

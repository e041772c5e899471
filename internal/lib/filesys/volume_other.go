//go:build !unix

package filesys

import (
	"path/filepath"
	"strings"
)

// volumeOf returns a text that is equal for the paths of one drive or share.
func volumeOf(path string) (string, error) {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return "", err
	}
	path, err = filepath.Abs(path)
	return strings.ToUpper(filepath.VolumeName(path)), err
}

package datadir

import (
	"fmt"
	"os"
	"path/filepath"
)

// Aside returns where SetAside keeps a folder of the data directory.
func Aside(dir string) string {
	return filepath.Join(filepath.Dir(dir), "damaged", filepath.Base(dir))
}

// SetAside moves a damaged folder away, so that it can be rebuilt. It replaces an earlier copy
// of the same folder, so a failing disk does not fill up.
func SetAside(dir string) error {
	kept := Aside(dir)
	err := os.RemoveAll(kept)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(kept), 0o700)
	}
	if err == nil {
		err = os.Rename(dir, kept)
	}
	if err != nil && !os.IsNotExist(err) {
		return fmt.Errorf("set aside a damaged folder: %w", err)
	}
	return nil
}

// KeepAside is SetAside for a folder that may be the last copy of something. It replaces none, and returns the new path.
func KeepAside(dir string) (kept string, err error) {
	if err := os.MkdirAll(filepath.Dir(Aside(dir)), 0o700); err != nil {
		return "", err
	}
	for number := 1; ; number++ {
		kept = fmt.Sprintf("%s.%d", Aside(dir), number)
		if _, err := os.Stat(kept); err != nil {
			return kept, os.Rename(dir, kept)
		}
	}
}

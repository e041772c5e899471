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

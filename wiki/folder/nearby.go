package folder

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/erwik/erwik/internal/api"
)

// A folder without a marker need not be new: after a move to another machine, it can be a part of a synced folder, or
// have one inside.

// checkNearby returns a *holdError if a folder above or below this one belongs to another wiki with closed pages.
// It does not look once this node has synced the folder.
func (f *Folder) checkNearby(root *os.Root) error {
	if f.memory.get().ID != "" || f.baselines.count() > 0 {
		return nil
	}
	for _, dir := range append(foldersAbove(root.Name()), markedBelow(root)...) {
		closed, err := f.isClosedElsewhere(dir)
		if err != nil {
			return err
		}
		if closed {
			why := fmt.Sprintf("it shares files with %s, which belongs to a wiki with closed pages, and this node does not have that wiki", dir)
			return &holdError{api.HoldOtherWiki, why, []string{string(f.cfg.Prefix)}}
		}
	}
	return nil
}

// isClosedElsewhere reports whether dir has the marker of another wiki with closed pages, or one that cannot be read.
func (f *Folder) isClosedElsewhere(dir string) (bool, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return false, nil // a folder above may be another user's
	}
	defer root.Close()
	m, err := readMarker(root)
	if err != nil {
		return true, nil
	}
	if m == nil || !m.Closed {
		return false, nil
	}
	if len(m.Origins) == 0 { // it was written before the first commit was synced, so its wiki is not known
		return true, nil
	}
	return f.lacksAll(m.Origins)
}

func foldersAbove(dir string) (above []string) {
	resolved, err := filepath.EvalSymlinks(dir)
	if err == nil {
		dir = resolved
	}
	dir, err = filepath.Abs(dir)
	for err == nil && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
		above = append(above, dir)
	}
	return above
}

// markedBelow returns the folders with a marker among those that would be synced.
func markedBelow(root *os.Root) (dirs []string) {
	_ = fs.WalkDir(root.FS(), ".", func(file string, d fs.DirEntry, err error) error { // the function returns no error
		switch {
		case err != nil: // scan reports it
		case d.IsDir() && file != "." && ignored(file):
			return fs.SkipDir
		case d.Name() == MarkerName:
			dirs = append(dirs, filepath.Join(root.Name(), filepath.FromSlash(path.Dir(file))))
		}
		return nil
	})
	return dirs
}

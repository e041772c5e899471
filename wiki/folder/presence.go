package folder

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// placeholders are the affixes of the stubs that iCloud Drive, Nextcloud, ownCloud and Resilio
// Sync leave in place of an evicted file.
var placeholders = []struct{ prefix, suffix string }{{".", ".icloud"}, {"", ".nextcloud"}, {"", ".owncloud"}, {"", ".rsls"}}

var errEvicted = unfit("a cloud placeholder has replaced the file; its page stays, and syncs again when the file is downloaded")

// PlaceholderOf returns the file for which a cloud placeholder stands, or "" for another file.
func PlaceholderOf(file string) string {
	dir, name := path.Split(file)
	for _, p := range placeholders {
		rest, begins := strings.CutPrefix(name, p.prefix)
		if original, ends := strings.CutSuffix(rest, p.suffix); begins && ends && path.Ext(original)+p.prefix != "" {
			return dir + original
		}
	}
	return ""
}

// evicted reports whether a placeholder stands for a file or a directory above it.
func evicted(root *os.Root, file string) bool {
	for _, at := range append(parents(file), file) {
		dir, name := path.Split(at)
		for _, p := range placeholders {
			if info, err := peek(root, dir+p.prefix+name+p.suffix); err == nil && !info.IsDir() {
				return true
			}
		}
	}
	return false
}

// locate is look for a synced file. An evicted file is not gone, but one whose name changed in
// case is, even where the file system still finds it.
func (f *Folder) locate(root *os.Root, file string) (*diskFile, error) {
	d, err := f.platform.look(root, file)
	if err != nil {
		return nil, err
	}
	if !d.there && evicted(root, file) {
		return nil, errEvicted
	}
	f.mu.Lock()
	recased := f.recased[file]
	f.mu.Unlock()
	if recased && !f.listed(file) {
		return &diskFile{}, nil
	}
	return d, nil
}

// listed reports whether a file's directory has an entry of exactly its name.
func (f *Folder) listed(file string) bool {
	entries, err := os.ReadDir(filepath.Join(f.cfg.Dir, path.Dir(file)))
	if err != nil {
		_, err = os.Lstat(filepath.Join(f.cfg.Dir, file))
		return err == nil
	}
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == path.Base(file) })
}

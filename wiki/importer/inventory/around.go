package inventory

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/page"
)

// A source may be only a part of a repository, a site or an export, whose settings then lie above it. One source may
// also hold several of those.

// maxSettings bounds a file of settings, in bytes.
const maxSettings = 16 << 20

// Folder is a folder in the source or above it.
type Folder struct {
	// Dir is on the disk, and empty within an archive or a history. For a folder in the source, it is that of the top.
	Dir string
	// FromSource leads from the top of the source down to the folder, and ToSource from the folder down to that top.
	// Each is empty or ends in a slash, and one is always empty.
	FromSource, ToSource string

	open Opener
}

// Settings is the file Name in a folder, which makes that folder a site.
type Settings struct {
	Folder Folder
	Name   string
}

// Top returns the top of the source.
func (inv *Inventory) Top() Folder {
	top := Folder{open: inv.Open}
	if inv.tree != nil && inv.tree.Dir != "" {
		top.Dir = secret.Resolve(inv.tree.Dir)
		top.open = openerOf(top.Dir) // settings may inherit from a file above the source
	}
	return top
}

// Below returns a folder of the source by its path, which is empty or ends in a slash.
func (inv *Inventory) Below(dir string) Folder {
	f := inv.Top()
	f.FromSource = dir
	return f
}

// Above returns the folders above the source, the nearest first, up to the top of its repository. There are none unless
// the source is a folder on this machine.
func (inv *Inventory) Above() (folders []Folder) {
	dir, down := inv.Top().Dir, ""
	if dir == "" || inv.IsSingleFile() {
		return nil
	}
	for dir != filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			break
		}
		dir, down = filepath.Dir(dir), filepath.Base(dir)+"/"+down
		folders = append(folders, Folder{Dir: dir, ToSource: down, open: openerOf(dir)})
	}
	return folders
}

// openerOf opens the regular files of dir. Whatever cannot be seen there does not exist.
func openerOf(dir string) Opener {
	return func(name string) (filetree.File, int64, error) {
		file := filepath.Join(dir, filepath.FromSlash(name))
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
			return nil, 0, fs.ErrNotExist
		}
		return filetree.WithSize(os.Open(file))
	}
}

// IsSingleFile reports whether somebody has named one file as the source.
func (inv *Inventory) IsSingleFile() bool { return inv.tree != nil && inv.tree.Only != "" }

// PathOf returns the path from f to file, which begins at the top of the source.
func (f Folder) PathOf(file string) (below string, isBelow bool) {
	below, isBelow = strings.CutPrefix(file, f.FromSource)
	return f.ToSource + below, isBelow && !strings.HasPrefix(file, "../")
}

// Up follows the leading "../" of to, a path from f. It returns the folder there, and the rest of the path. It stays
// f if the path leaves an archive.
func (f Folder) Up(to string) (folder Folder, rest string) {
	for to == ".." || strings.HasPrefix(to, "../") {
		switch {
		case f.FromSource != "":
			f.FromSource, _ = path.Split(strings.TrimSuffix(f.FromSource, "/"))
		case f.Dir != "":
			f.Dir, f.ToSource = filepath.Dir(f.Dir), filepath.Base(f.Dir)+"/"+f.ToSource
			f.open = openerOf(f.Dir)
		default:
			return f, to
		}
		to = path.Clean("./" + strings.TrimPrefix(to, ".."))
	}
	return f, to
}

// Describe returns the path from the top of the source to the file name in f, for messages.
func (f Folder) Describe(name string) string {
	return path.Join(strings.Repeat("../", strings.Count(f.ToSource, "/")), f.FromSource, name)
}

// Read returns the bytes of the file name in f, which may have up to limit. The error is [fs.ErrNotExist] if there is none.
func (f Folder) Read(name string, limit int64) ([]byte, error) {
	file, size, err := f.open(path.Join(f.FromSource, name))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", f.Describe(name), err)
	}
	defer file.Close()
	if size > limit {
		return nil, fmt.Errorf("%s has more than %d bytes", f.Describe(name), limit)
	}
	content, err := io.ReadAll(io.LimitReader(file, limit))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", f.Describe(name), err)
	}
	return content, nil
}

// FindSettings returns the text of the file name in f, and whether there is one.
func (f Folder) FindSettings(name string) (text string, found bool, err error) {
	content, err := f.Read(name, maxSettings)
	if errors.Is(err, fs.ErrNotExist) {
		return "", false, nil
	}
	if err != nil {
		return "", false, err
	}
	content, err = page.DecodeText(content)
	if err != nil {
		return "", false, fmt.Errorf("%s: %w", f.Describe(name), err)
	}
	return string(content), true, nil
}

// ReadOptional returns the bytes of the settings in the file name, which says nothing if it is missing.
func (f Folder) ReadOptional(name string) ([]byte, error) {
	content, err := f.Read(name, maxSettings)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return content, err
}

// maxSettingsDepth is how many folders above the source the settings of a site, or the manifest of an export, are looked for.
const maxSettingsDepth = 8

// FoldersWith returns the folders in which name may lie: those among files that have it, and those above the source.
// name may have several segments.
func (inv *Inventory) FoldersWith(name string, files []string) (folders []Folder) {
	for _, file := range files {
		dir, found := strings.CutSuffix(file, name)
		if found && (dir == "" || strings.HasSuffix(dir, "/")) && !IsHidden(dir) {
			folders = append(folders, inv.Below(dir))
		}
	}
	above := inv.Above()
	return append(folders, above[:min(len(above), maxSettingsDepth)]...)
}

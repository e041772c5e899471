// Package ignore finds the files of a source that git ignores.
//
// A .gitignore counts with or without a repository, since an archive seldom has one. A file that git tracks is not
// ignored, and neither is the folder that somebody has named as the source.
package ignore

import (
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/page"
)

const listName = ".gitignore"

// folder is what holds for the entries of a folder.
type folder struct {
	repository *repository
	path       []string // from the top of the repository
	lists      []list   // of which the later count more
	isIgnored  bool
}

// list has the patterns of one file, which lies depth folders below the top of its repository.
type list struct {
	patterns []pattern
	depth    int
}

// repository is also what stands for the top of a source without one.
type repository struct {
	tracked     map[string]bool
	ignoresCase bool
}

// fold returns text as names and patterns are compared. macOS decomposes the names on its disks.
func (r *repository) fold(text string) string {
	if r.ignoresCase {
		text = strings.ToLower(text)
	}
	return norm.NFC.String(text)
}

// finder reads the lists of one source.
type finder struct {
	inv     *inventory.Inventory
	folders map[string]folder // by their paths in the source
	// isHistory says that the source is a commit, which has no other repositories in it.
	isHistory bool
}

// Find returns those of files that git ignores. They are paths in the tree of inv. It fails if a list cannot be read.
func Find(inv *inventory.Inventory, files []string) (map[string]bool, error) {
	return finder{inv: inv, folders: map[string]folder{}}.find(files)
}

// FindInHistory is Find for the paths that the repository of inv once had, and its newest commit lacks. It goes by the
// lists in that commit, and by the settings of the work tree if there is one.
func FindInHistory(inv *inventory.Inventory, gone []string) (map[string]bool, error) {
	return finder{inv: inv, folders: map[string]folder{}, isHistory: true}.find(gone)
}

func (f finder) find(files []string) (map[string]bool, error) {
	ignored := map[string]bool{}
	for _, file := range files {
		dir, err := f.folderAt(path.Dir(file))
		if err != nil {
			return nil, fmt.Errorf("what git ignores is unknown: %w", err)
		}
		entry := dir.entry(path.Base(file), false)
		if entry.isIgnored && !dir.repository.tracked[strings.Join(entry.path, "/")] {
			ignored[file] = true
		}
	}
	return ignored, nil
}

// entry returns a file or folder in dir, as yet without a list of its own. Nothing comes back from an ignored folder.
func (dir folder) entry(name string, isDir bool) folder {
	dir.path = slices.Concat(dir.path, []string{dir.repository.fold(name)})
	if dir.isIgnored {
		return dir
	}
	for _, l := range slices.Backward(dir.lists) {
		for _, p := range slices.Backward(l.patterns) {
			if p.matches(dir.path[l.depth:], isDir) {
				dir.isIgnored = !p.isNegated
				return dir
			}
		}
	}
	return dir
}

// with adds the list in a file. Git takes any bytes there, so a comment that is not UTF-8 is no reason to refuse it.
func (dir folder) with(raw []byte) folder {
	text := string(page.PlainText(raw))
	dir.lists = slices.Concat(dir.lists, []list{{parse(dir.repository.fold(text)), len(dir.path)}})
	return dir
}

// folderAt returns the folder at a path of the source.
func (f finder) folderAt(at string) (dir folder, err error) {
	if known, found := f.folders[at]; found {
		return known, nil
	}
	if at == "." {
		dir, err = f.top()
	} else if dir, err = f.folderAt(path.Dir(at)); err == nil {
		dir = dir.entry(path.Base(at), true)
	}
	if err == nil && !dir.isIgnored {
		dir, err = f.open(dir, at)
	}
	f.folders[at] = dir
	return dir, err
}

// open adds to dir, which lies at a path of the source, its repository if it has its own, and its list.
func (f finder) open(dir folder, at string) (folder, error) {
	var err error
	if tree, found := f.workTreeAt(at); found {
		if dir, err = f.topOf(tree); err != nil {
			return dir, err
		}
	}
	raw, err := f.inv.Top().ReadOptional(path.Join(at, listName))
	return dir.with(raw), err
}

func (f finder) workTreeAt(at string) (tree gitsource.WorkTree, found bool) {
	if f.isHistory {
		if at != "." {
			return tree, false
		}
		return gitsource.OpenWorkTree(f.inv.Path)
	}
	if top := f.inv.Top(); top.Dir != "" {
		return gitsource.OpenWorkTree(filepath.Join(top.Dir, filepath.FromSlash(at)))
	}
	git, err := fs.Sub(f.inv.FS(), path.Join(at, ".git"))
	if err == nil {
		_, err = fs.Stat(git, "HEAD")
	}
	return gitsource.WorkTree{Git: git, Common: git}, err == nil
}

// top returns the top of the source, with the lists of the repository in which it lies.
func (f finder) top() (folder, error) {
	alone := folder{repository: &repository{}}
	above := f.inv.Above()
	if len(above) == 0 {
		return alone, nil
	}
	tree, found := gitsource.OpenWorkTree(above[len(above)-1].Dir)
	if !found {
		return alone, nil
	}
	dir, err := f.topOf(tree)
	if err != nil {
		return dir, err
	}
	for _, parent := range slices.Backward(above) {
		raw, err := parent.ReadOptional(listName)
		if err != nil {
			return dir, err
		}
		name, _, _ := strings.Cut(parent.ToSource, "/")
		dir = dir.with(raw).entry(name, true)
	}
	if dir.isIgnored { // so only its own lists say something about its files
		dir.isIgnored, dir.lists = false, nil
	}
	return dir, nil
}

// topOf returns the top of a work tree, without its .gitignore.
func (f finder) topOf(tree gitsource.WorkTree) (folder, error) {
	texts, ignoresCase, err := tree.Excludes()
	if err != nil {
		return folder{}, err
	}
	dir := folder{repository: &repository{tracked: map[string]bool{}, ignoresCase: ignoresCase}}
	for _, text := range texts {
		dir = dir.with([]byte(text))
	}
	if f.isHistory { // the index may be that of another branch
		return dir, nil
	}
	tracked, err := tree.Tracked()
	if err != nil {
		f.inv.Report.Warn(fmt.Sprintf("what git tracks is unknown, so all files that fit its patterns count as ignored: %v", err))
	}
	for _, file := range tracked {
		dir.repository.tracked[dir.repository.fold(file)] = true
	}
	return dir, nil
}

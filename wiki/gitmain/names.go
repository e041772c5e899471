package gitmain

import (
	"strings"
	"unicode"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/unicode15"
	"github.com/erwik/erwik/wiki/page"
)

// isOmitted reports whether main leaves out a valid path of the wiki. Every node, of any version, must
// compute the same commits from a decision, so this rule is frozen.
func isOmitted(path string) bool {
	first, _, _ := strings.Cut(strings.TrimSuffix(path, storage.PageSuffix), "/")
	return first == "registry" || first == "register" || strings.HasPrefix(first, "_")
}

// gitPath returns the path of a page or file on main. It is the one in an export.
func gitPath(path string) (string, bool) {
	if isOmitted(path) {
		return "", false
	}
	if name, ok := page.NameOfPath(path); ok {
		return name.File(), true
	}
	name, ok := page.FileOfPath(path)
	return name.Disk(), ok
}

// wikiPath is the inverse of gitPath. It reports false for files that only git has.
func wikiPath(file string) (path string, isPage, ok bool) {
	if page.IsPageFile(file) {
		name, err := page.NameOfFile(file)
		return name.Path(), true, err == nil && name.File() == file && !isOmitted(name.Path())
	}
	name, err := page.FileNameOfDisk(file)
	return name.Path(), false, err == nil && name.Disk() == file && !isOmitted(name.Path())
}

// shown returns how commit messages name a path.
func shown(path string) string {
	if isOmitted(path) {
		return path
	}
	name, _ := page.ShownPath(path)
	return strings.TrimPrefix(name, page.FilesFolder)
}

// Omitted calls fn with each live page and file that clones lack because of its name.
func (m *Main) Omitted(fn func(name string)) error {
	for _, prefix := range []string{"_", "register", "registry"} {
		for after, more := "", true; more; more = after != "" {
			pages, next, err := m.cfg.Pages.Pages(prefix, after, page.MaxList)
			if err != nil {
				return err
			}
			for _, p := range pages {
				if isOmitted(p.Name.Path()) {
					fn(string(p.Name))
				}
			}
			after = next
		}
		for after, more := "", true; more; more = after != "" {
			files, next, err := m.cfg.Pages.Files(prefix, after, page.MaxList)
			if err != nil {
				return err
			}
			for _, f := range files {
				if isOmitted(f.Name.Path()) {
					fn(string(f.Name))
				}
			}
			after = next
		}
	}
	return nil
}

// isDotGit reports whether some file system takes a name for ".git". A clone there would run what the
// file says. See "fsck.hasDotgit" in git's git-fsck(1).
func isDotGit(name string) bool {
	name = strings.Map(func(r rune) rune {
		if unicode15.IsFormat(r) { // the file system of macOS ignores these
			return -1
		}
		return unicode.ToLower(r)
	}, name)
	name, _, _ = strings.Cut(name, ":") // Windows: the rest names a stream of the file
	name = strings.TrimRight(name, " .")
	return name == ".git" || name == "git~1" || strings.Contains(name, `\`)
}

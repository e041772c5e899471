package folder

import (
	"path"
	"runtime"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// systemDirs are the names, in small letters, of the directories in which systems and file servers keep deleted files,
// snapshots and thumbnails. What lies there may come from any folder, so no access rule would fit it.
var systemDirs = []string{
	"#recycle", "#snapshot", "@eadir", "@tmp", // Synology
	"@recycle", "@recently-snapshot", // QNAP
	"~snapshot",                                             // NetApp
	"$recycle.bin", "recycler", "system volume information", // Windows
	"network trash folder", "temporary items", "lost+found",
}

func isSystemDir(name string) bool {
	return slices.ContainsFunc(systemDirs, func(dir string) bool { return len(dir) == len(name) && strings.EqualFold(dir, name) })
}

// mayBeMistaken reports whether a directory counts as a system's, although people may have chosen its name.
func mayBeMistaken(name string) bool {
	return strings.EqualFold(name, "recycler") || strings.EqualFold(name, "temporary items")
}

// temporary matches the names of the files that editors, office programs, browsers and systems keep for a while.
var temporary = lazyregexp.New(`(?is)^(~\$.*|~syncthing~.*|\.[#_].*|\.~lock\..*#|#.*#|.*~|thumbs\.db|desktop\.ini)$`)

// temporaryEnding matches their endings. macOS saves a document by way of a file or directory that ends in .sb-….
var temporaryEnding = lazyregexp.New(`(?i)^\.(sw[a-p]|tmp|part|crdownload|laccdb|dwl2?|idlk|sb-[0-9a-f]{8}-\w{6})$`)

// IsTemporary reports whether a path looks like that of a copy that a program or a system keeps for a while, or lies in
// a recycle bin or snapshot.
func IsTemporary(file string) bool {
	for part := range strings.SplitSeq(file, "/") {
		if ending := path.Ext(part); isSystemDir(part) || strings.HasPrefix(ending, ".sb-") && temporaryEnding.MatchString(ending) {
			return true
		}
	}
	name := path.Base(file)
	if strings.HasSuffix(name, ".md") && strings.IndexByte("~.", name[0]) < 0 { // the patterns cost as much as a stat
		return false
	}
	return temporary.MatchString(name) || temporaryEnding.MatchString(path.Ext(name))
}

// isHidden reports whether a part of the path begins with a dot.
func isHidden(file string) bool { return strings.HasPrefix(file, ".") || strings.Contains(file, "/.") }

// ignored reports whether a file never enters the wiki.
func ignored(file string) bool {
	return isHidden(file) || IsTemporary(file) || PlaceholderOf(file) != ""
}

// ignoredDir reports whether no file of a directory enters the wiki.
func ignoredDir(dir string) bool { return dir != "." && ignored(dir) }

// names maps the files of a folder to the git paths of pages and files of the wiki.
type names struct {
	prefix string // what all git paths begin with: "" or "Work/"
	disk   string // the same as an export would write it
}

func newNames(prefix page.Name) names {
	if prefix == "" {
		return names{}
	}
	return names{string(prefix) + "/", strings.TrimSuffix(prefix.File(), ".md") + "/"}
}

// path returns the git path of what a file holds.
func (n names) path(file string) (string, error) {
	if page.IsPageFile(file) {
		name, err := page.NameOfFile(n.disk + file)
		return n.belowPrefix(name.Path()), err
	}
	name, err := page.FileNameOfDisk(n.disk + file)
	return n.belowPrefix(name.Path()), err
}

// belowPrefix undoes the mapping to page.ImportedFolder if the prefix caused it.
func (n names) belowPrefix(git string) string {
	if strings.HasPrefix(n.prefix, "_") {
		return strings.TrimPrefix(git, page.ImportedFolder)
	}
	return git
}

// file returns where the page or file at a git path lies in the folder. Its name stays as
// it is in the wiki, except where it would be read as another one.
func (n names) file(git string) (file string, inside bool) {
	file, inside = strings.CutPrefix(git, n.prefix)
	if !inside || file == "" {
		return "", false
	}
	if rest, ok := strings.CutPrefix(file, page.ImportedFolder); ok && strings.HasPrefix(rest, "_") && n.prefix == "" {
		file = rest
	}
	if back, err := n.path(file); err == nil && back == git && runtime.GOOS != "windows" {
		return file, true
	}
	return n.escaped(git)
}

// escaped returns where an export would write the page or file at a git path.
func (n names) escaped(git string) (file string, ok bool) {
	if name, ok := page.NameOfPath(git); ok {
		return strings.TrimPrefix(name.File(), n.disk), true
	}
	name, ok := page.FileOfPath(git)
	return strings.TrimPrefix(name.Disk(), n.disk), ok
}

// parents returns the folders above a file, the innermost first.
func parents(file string) (all []string) {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		all = append(all, dir)
	}
	return all
}

// isPagePath reports whether a git path is that of a page, and not of an attachment.
func isPagePath(git string) bool { return strings.HasSuffix(git, storage.PageSuffix) }

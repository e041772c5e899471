package folder

import (
	"path"
	"regexp"
	"runtime"
	"strings"

	"github.com/erwik/erwik/wiki/page"
)

// temporary matches the names of files that editors, browsers and systems leave behind.
var temporary = regexp.MustCompile(`(?i)(^|/)(~\$[^/]*|~syncthing~[^/]*|\.[#_][^/]*|#[^/]*#|[^/]*~|[^/]*\.(sw[a-p]|tmp|part|crdownload)|thumbs\.db|desktop\.ini)$`)

// IsTemporary reports whether a file looks like a copy that an editor or a system keeps for
// a while.
func IsTemporary(file string) bool {
	name := file[strings.LastIndexByte(file, '/')+1:]
	if strings.HasSuffix(name, ".md") && strings.IndexByte("~.", name[0]) < 0 { // the pattern costs as much as a stat
		return false
	}
	return temporary.MatchString(name)
}

// isHidden reports whether a part of the path begins with a dot.
func isHidden(file string) bool { return strings.HasPrefix(file, ".") || strings.Contains(file, "/.") }

// ignored reports whether a file never enters the wiki.
func ignored(file string) bool {
	return isHidden(file) || IsTemporary(file) || PlaceholderOf(file) != ""
}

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

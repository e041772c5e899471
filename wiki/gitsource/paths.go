package gitsource

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/page"
)

// NotMarkdown is the reason for files without revisions. See [Plan.Files].
const NotMarkdown = "not a Markdown file (.md)"

// Reasons for skipped files.
const (
	skipOther   = NotMarkdown
	skipName    = "the name is not allowed for a page"
	skipTwice   = "another file has the same page name"
	skipLink    = "symbolic link"
	skipModule  = "submodule"
	skipText    = "not UTF-8 text"
	skipLarge   = "over 1 MiB"
	maxExamples = 10
)

// Skip counts the files that were skipped for one reason.
type Skip struct {
	Reason   string   `json:"reason"`
	Files    int      `json:"files"`
	Changes  int      `json:"changes"`  // in the whole history
	Examples []string `json:"examples"` // some paths
}

// file is a path in the repository.
type file struct {
	path string
	name page.Name // "" if it cannot be a page
	skip string    // the reason, if it cannot be a page
}

// files numbers all paths of the history.
type files struct {
	all    []file
	number map[string]int32
	pages  map[page.Name]int32
	skips  map[string]*skipped
}

type skipped struct {
	files    map[int32]bool
	changes  int
	examples []string
}

func newFiles() *files {
	return &files{number: make(map[string]int32), pages: make(map[page.Name]int32), skips: make(map[string]*skipped)}
}

// get returns the number of a path.
func (f *files) get(path []byte) int32 {
	if n, known := f.number[string(path)]; known {
		return n
	}
	n := int32(len(f.all))
	x := file{path: string(path)}
	if !page.IsPageFile(x.path) || isInHiddenFolder(x.path) {
		x.skip = skipOther
	} else if name, err := page.NameOfFile(x.path); err != nil {
		x.skip = skipName
	} else if _, twice := f.pages[name]; twice {
		x.skip = skipTwice
	} else {
		x.name = name
		f.pages[name] = n
	}
	f.all = append(f.all, x)
	f.number[x.path] = n
	return n
}

// isInHiddenFolder reports whether a file lies where programs keep their settings, old versions and deleted notes.
func isInHiddenFolder(path string) bool {
	dir := path[:strings.LastIndexByte(path, '/')+1]
	return strings.Contains("/"+dir, "/.")
}

func (f *files) skip(n int32, reason string) {
	s := f.skips[reason]
	if s == nil {
		s = &skipped{files: make(map[int32]bool)}
		f.skips[reason] = s
	}
	s.changes++
	if !s.files[n] {
		s.files[n] = true
		if len(s.examples) < maxExamples {
			s.examples = append(s.examples, f.all[n].path)
		}
	}
}

func (f *files) report() []Skip {
	all := make([]Skip, 0, len(f.skips))
	for reason, s := range f.skips {
		all = append(all, Skip{reason, len(s.files), s.changes, s.examples})
	}
	slices.SortFunc(all, func(a, b Skip) int { return strings.Compare(a.Reason, b.Reason) })
	return all
}

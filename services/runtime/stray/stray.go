// Package stray finds the files that a program has written outside its volume, and so loses with its instance. For
// each, it suggests a mount that would keep the file without hiding the program's code from later versions.
package stray

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/words"
)

// maxNamed bounds the lists of a report.
const maxNamed = 10

// File is a stray file.
type File struct {
	Path  string
	Mount string // that would keep it; empty if none can
}

// Report sums up stray files.
type Report struct {
	Count       int      `json:"count"`
	Paths       []string `json:"paths,omitempty"` // the first ones
	Mounts      []string `json:"mounts,omitempty"`
	Unmountable string   `json:"unmountable,omitempty"` // the first file that no mount can keep
	// MayReadDataDir says that their program may look for them elsewhere once DATA_DIR is set.
	MayReadDataDir bool `json:"may_read_data_dir,omitempty"`
}

// Summarize returns the report about some files.
func Summarize(files []File) Report {
	r := Report{Count: len(files)}
	for _, f := range files {
		if len(r.Paths) < maxNamed {
			r.Paths = append(r.Paths, f.Path)
		}
		switch {
		case f.Mount == "":
			r.Unmountable = cmp.Or(r.Unmountable, f.Path)
		case len(r.Mounts) < maxNamed:
			r.Mounts = Merge(r.Mounts, f.Mount)
		}
	}
	return r
}

// String names the files.
func (r Report) String() string { return words.ListOf(r.Paths, r.Count) }

// Merge adds mounts to others, so that none lies within another. It changes neither argument.
func Merge(mounts []string, more ...string) []string {
	mounts = slices.Clone(mounts)
	for _, next := range more {
		if !Covered(mounts, next) {
			mounts = slices.DeleteFunc(mounts, func(mount string) bool { return Within(next, mount) })
			mounts = append(mounts, next)
		}
	}
	return mounts
}

// Within reports whether a path is a mount, lies below it, or is a journal of it.
func Within(mount, name string) bool {
	mount, name = path.Clean(mount), path.Clean(name)
	rest, found := strings.CutPrefix(name, mount)
	return found && (rest == "" || rest[0] == '/' || NamesFile(mount) && slices.Contains(Journals(), rest))
}

// Covered reports whether a path is within any of some mounts.
func Covered(mounts []string, name string) bool {
	return slices.ContainsFunc(mounts, func(mount string) bool { return Within(mount, name) })
}

// Journals returns the suffixes of the files that SQLite keeps beside a database. It follows a link to the database
// first, so a mount of that covers them.
func Journals() []string { return []string{"-journal", "-wal", "-shm"} }

// NamesFile reports whether a mount that does not exist yet is a file: it has an extension, and no final slash.
func NamesFile(mount string) bool {
	name := path.Base(mount)
	return !strings.HasSuffix(mount, "/") && (name == ".env" || path.Ext(strings.TrimPrefix(name, ".")) != "")
}

// isDisposable reports whether a name is that of a folder of packages or caches.
func isDisposable(name string) bool {
	return slices.Contains([]string{"node_modules", ".python", "__pycache__", ".cache", ".npm", ".next"}, name)
}

package exporter

import (
	"fmt"
	"path"
	"regexp"
	"strings"
)

// This file chooses the paths of files, where their names leave a choice.

// harmlessDash matches a part of a path whose escaped dash no program takes for an option, and that has no other escape.
var harmlessDash = regexp.MustCompile(`^%2D(-?[^-A-Za-z%]|--)[^%]*$`)

// withDashes writes the dashes that begin names such as ----.jpg, so that links to them work in other programs. A file
// that an earlier export has written keeps its name.
func (f *folder) withDashes(file string) string {
	parts := strings.Split(file, "/")
	for i, part := range parts {
		if !harmlessDash.MatchString(part) {
			continue
		}
		if _, err := f.Lstat(path.Join(parts[:i+1]...)); err != nil {
			parts[i] = "-" + strings.TrimPrefix(part, "%2D")
		}
	}
	return strings.Join(parts, "/")
}

// withoutClash numbers the parts of a path that the folder has for something else. In a wiki, a file and a folder can
// have one name, and names can differ in case alone.
func (f *folder) withoutClash(file string) string {
	parts, free := strings.Split(file, "/"), ""
	for i, part := range parts {
		wanted := path.Join(free, part)
		free = wanted
		for n := 2; f.isTaken(free, i < len(parts)-1); n++ {
			free = withSuffix(wanted, fmt.Sprintf(" (%d)", n))
		}
	}
	return free
}

func (f *folder) isTaken(name string, forDirectory bool) bool {
	if f.hasWrittenName(name) {
		return true
	}
	if earlier, listed := f.earlierAt(name); listed && earlier.Path != name && f.isChanged(earlier) {
		return true // it stays, as on a disk that tells the two apart
	}
	info, err := f.Stat(name)
	return err == nil && info.IsDir() != forDirectory
}

// withSuffix adds to a name before its ending.
func withSuffix(file, suffix string) string {
	ending := path.Ext(file)
	return strings.TrimSuffix(file, ending) + suffix + ending
}

package manifest

import (
	"fmt"
	"path"
	"regexp"
	"strings"
)

// harmlessDash matches a part of a path whose escaped dash no program takes for an option, and that has no other escape.
var harmlessDash = regexp.MustCompile(`^%2D(-?[^-A-Za-z%]|--)[^%]*$`)

// WithDashes writes the dashes that begin names such as ----.jpg, so that links to them work in other programs. A path
// that exists keeps its spelling.
func WithDashes(file string, exists func(path string) bool) string {
	parts := strings.Split(file, "/")
	for i, part := range parts {
		if harmlessDash.MatchString(part) && !exists(path.Join(parts[:i+1]...)) {
			parts[i] = "-" + strings.TrimPrefix(part, "%2D")
		}
	}
	return strings.Join(parts, "/")
}

// WithoutClash numbers the parts of a path that are taken by something else. In a wiki, a file and a folder can have
// one name, and names can differ in case alone.
func WithoutClash(file string, isTaken func(path string, forDirectory bool) bool) string {
	parts, free := strings.Split(file, "/"), ""
	for i, part := range parts {
		wanted := path.Join(free, part)
		free = wanted
		for n := 2; isTaken(free, i < len(parts)-1); n++ {
			free = WithSuffix(wanted, fmt.Sprintf(" (%d)", n))
		}
	}
	return free
}

// WithSuffix adds to a name before its ending.
func WithSuffix(file, suffix string) string {
	ending := path.Ext(file)
	return strings.TrimSuffix(file, ending) + suffix + ending
}

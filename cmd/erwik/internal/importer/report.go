package importer

import (
	"errors"
	"fmt"
	"maps"
	"slices"
)

// maxExamples bounds the names in a [Group].
const maxExamples = 3

// Group counts the files to which one reason applies.
type Group struct {
	Reason   string   `json:"reason"`
	Files    int      `json:"files"`
	Count    int      `json:"count,omitempty"` // of the things dropped from them
	Examples []string `json:"examples"`
}

func (g *Group) add(file string) {
	g.Files++
	if len(g.Examples) < maxExamples {
		g.Examples = append(g.Examples, file)
	}
}

// groupOf sums up the things that were counted in each file.
func groupOf(reason string, counts map[string]int) Group {
	g := Group{Reason: reason}
	for _, file := range slices.Sorted(maps.Keys(counts)) {
		g.add(file)
		g.Count += counts[file]
	}
	return g
}

// drop records how many things of one kind a file loses.
func (f *sourceFolder) drop(reason, file string, n int) {
	if f.dropped[reason] == nil {
		f.dropped[reason] = map[string]int{}
	}
	f.dropped[reason][file] = n
}

// refusal is the error for a file that the wiki cannot store.
type refusal struct {
	file string
	why  error
}

// Error returns the name of the file and the reason.
func (r *refusal) Error() string { return fmt.Sprintf("%s: %v", r.file, r.why) }

func isRefusal(err error) bool {
	var r *refusal
	return errors.As(err, &r)
}

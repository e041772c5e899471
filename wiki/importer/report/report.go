// Package report counts what an import cannot keep as it is: refused files, parts that pages lose, and warnings.
//
// A [Refusal] concerns one file, and the import goes on without it. Any other error ends the import.
//
// A [LossMeter] finds the words of a source that its page does not show.
package report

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

// Add counts a file.
func (g *Group) Add(file string) {
	g.Files++
	if len(g.Examples) < maxExamples {
		g.Examples = append(g.Examples, file)
	}
}

// groupOf sums up the things that were counted in each file.
func groupOf(reason string, counts map[string]int) Group {
	g := Group{Reason: reason}
	for _, file := range slices.Sorted(maps.Keys(counts)) {
		g.Add(file)
		g.Count += counts[file]
	}
	return g
}

// Report collects what an import cannot keep as it is. It is used by one goroutine.
type Report struct {
	Refused  []error        // files that become neither pages nor attachments
	Warnings []string       // about the source as a whole
	Missing  map[string]int // links to pictures that the source lacks, by file

	dropped map[string]map[string]int // by reason and file
	losses  map[string]Loss           // by file
}

// New returns an empty report.
func New() *Report {
	return &Report{Missing: map[string]int{}, dropped: map[string]map[string]int{}, losses: map[string]Loss{}}
}

// Refuse records that the wiki cannot store a file.
func (r *Report) Refuse(file string, why error) {
	r.Refused = append(r.Refused, NewRefusal(file, why))
}

// Warn records a warning.
func (r *Report) Warn(warning string) { r.Warnings = append(r.Warnings, warning) }

// Drop records how many things of one kind a file loses. It replaces an earlier count, since a page is read
// several times.
func (r *Report) Drop(reason, file string, n int) {
	if r.dropped[reason] == nil {
		r.dropped[reason] = map[string]int{}
	}
	r.dropped[reason][file] = n
}

// Dropped sums up what pages lose, sorted by reason. The result is never nil.
func (r *Report) Dropped() []Group {
	groups := []Group{}
	for _, reason := range slices.Sorted(maps.Keys(r.dropped)) {
		groups = append(groups, groupOf(reason, r.dropped[reason]))
	}
	return groups
}

// MissingPictures sums up the links to pictures that the source lacks.
func (r *Report) MissingPictures() Group { return groupOf("missing pictures", r.Missing) }

// Refusal is the error for a file that the wiki cannot store.
type Refusal struct {
	file string
	why  error
}

// NewRefusal returns a *report.Refusal.
func NewRefusal(file string, why error) error { return &Refusal{file, why} }

// Error returns the name of the file and the reason.
func (r *Refusal) Error() string { return fmt.Sprintf("%s: %v", r.file, r.why) }

// IsRefusal reports whether an error concerns only one file, so that the import can go on.
func IsRefusal(err error) bool {
	var r *Refusal
	return errors.As(err, &r)
}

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

// add counts a file.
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

// sourceReport collects what an import cannot keep as it is. It is used by one goroutine.
type sourceReport struct {
	Refused  []error        // files that become neither pages nor attachments
	Warnings []string       // about the source as a whole
	Missing  map[string]int // links to pictures that the source lacks, by file

	dropped map[string]map[string]int // by reason and file
}

// newReport returns an empty report.
func newReport() *sourceReport {
	return &sourceReport{Missing: map[string]int{}, dropped: map[string]map[string]int{}}
}

// Refuse records that the wiki cannot store a file.
func (r *sourceReport) Refuse(file string, why error) {
	r.Refused = append(r.Refused, newRefusal(file, why))
}

// Warn records a warning.
func (r *sourceReport) Warn(warning string) { r.Warnings = append(r.Warnings, warning) }

// Drop records how many things of one kind a file loses. It replaces an earlier count, since a page is read
// several times.
func (r *sourceReport) Drop(reason, file string, n int) {
	if r.dropped[reason] == nil {
		r.dropped[reason] = map[string]int{}
	}
	r.dropped[reason][file] = n
}

// Dropped sums up what pages lose, sorted by reason. The result is never nil.
func (r *sourceReport) Dropped() []Group {
	groups := []Group{}
	for _, reason := range slices.Sorted(maps.Keys(r.dropped)) {
		groups = append(groups, groupOf(reason, r.dropped[reason]))
	}
	return groups
}

// MissingPictures sums up the links to pictures that the source lacks.
func (r *sourceReport) MissingPictures() Group { return groupOf("missing pictures", r.Missing) }

// refusal is the error for a file that the wiki cannot store.
type refusal struct {
	file string
	why  error
}

// newRefusal returns a *refusal.
func newRefusal(file string, why error) error { return &refusal{file, why} }

// Error returns the name of the file and the reason.
func (r *refusal) Error() string { return fmt.Sprintf("%s: %v", r.file, r.why) }

// isRefusal reports whether an error concerns only one file, so that the import can go on.
func isRefusal(err error) bool {
	var r *refusal
	return errors.As(err, &r)
}

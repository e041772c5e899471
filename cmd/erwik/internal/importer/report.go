package importer

import (
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/gitsource"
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

// Summary describes a source.
type Summary struct {
	Pages, Files, Revisions int
	Git                     *gitsource.Report // nil for other kinds
	Refused                 []error           // files that the wiki cannot store
	Renamed                 Group
	Skipped                 []Group // whole files
	Dropped                 []Group // parts of pages
}

// Summary describes the source.
func (im *Import) Summary() Summary {
	f := im.folder
	s := Summary{
		Pages: len(f.pages) + len(im.history.tips), Files: len(f.files), Revisions: im.history.revisions, Git: im.git, Renamed: f.renamed, Dropped: []Group{},
		Skipped: slices.DeleteFunc([]Group{f.hidden, f.temporary, f.links, f.web.layout}, func(g Group) bool { return g.Files == 0 }),
	}
	for _, file := range f.web.files {
		if name, ok := f.web.names[file]; ok {
			s.Renamed.add(file + " to " + name)
		}
	}
	for _, r := range f.refused {
		s.Refused = append(s.Refused, r)
	}
	for _, reason := range slices.Sorted(maps.Keys(f.dropped)) {
		g := Group{Reason: reason}
		for _, file := range slices.Sorted(maps.Keys(f.dropped[reason])) {
			g.add(file)
			g.Count += f.dropped[reason][file]
		}
		s.Dropped = append(s.Dropped, g)
	}
	return s
}

// drop records how many things of one kind a file loses.
func (f *sourceFolder) drop(reason, file string, n int) {
	if f.dropped[reason] == nil {
		f.dropped[reason] = map[string]int{}
	}
	f.dropped[reason][file] = n
}

// Result is what an import did, or would do.
type Result struct {
	Done     int // pages, or revisions of a history
	Files    int
	Skipped  int // unchanged, or deleted in the wiki
	Failed   int
	Digest   string
	Outcomes map[api.ImportOutcome][]string // names of pages and files
	Warnings []string
}

func (im *Import) newResult() *Result {
	r := &Result{Failed: len(im.folder.refused), Outcomes: map[api.ImportOutcome][]string{}}
	if im.git != nil {
		r.Failed += im.git.Lost
	}
	return r
}

// add counts an entry. The stream counts the revisions that it has sent.
func (r *Result) add(e *entry) {
	outcome := e.result.Outcome
	if e.tip == nil || !e.tip.Deleted || outcome != api.ImportUnchanged {
		r.Outcomes[outcome] = append(r.Outcomes[outcome], e.result.Path)
	}
	switch {
	case e.streamed:
	case outcome == api.ImportFailed:
		r.Failed++
		r.Warnings = append(r.Warnings, e.file+": "+e.result.Detail)
	case !e.writes():
		r.Skipped++
	case e.sum != "":
		r.Files++
	default:
		r.Done++
	}
}

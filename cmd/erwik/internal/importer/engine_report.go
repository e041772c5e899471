package importer

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/draft"
)

// unconverted is the reason under which the summary counts pages that arrive as their source.
const unconverted = "formatting of pages that arrive as their source"

// engineReport implements [oldwiki.Report].
type engineReport struct {
	folder  *sourceFolder
	skipped []Group
	renamed Group
}

// describe completes a summary. It may be called on nil.
func (e *engine) describe(s *Summary) {
	if e != nil {
		s.Engine, s.Renamed = e.wiki.Engine, e.report.renamed
		s.Skipped = append(s.Skipped, e.report.skipped...)
	}
}

func (r *engineReport) Dropped(reason, title string, n int) {
	if reason == draft.MissingFiles {
		r.folder.missing[title] = n
		return
	}
	r.folder.drop(reason, title, n)
}

func (r *engineReport) Renamed(title, name string) { r.renamed.add(title + " to " + name) }

func (r *engineReport) Refused(title string, why error) {
	r.folder.refused = append(r.folder.refused, &refusal{strconv.Quote(title), why})
}

func (r *engineReport) Skipped(reason, title string) {
	at := slices.IndexFunc(r.skipped, func(g Group) bool { return g.Reason == reason })
	if at < 0 {
		at = len(r.skipped)
		r.skipped = append(r.skipped, Group{Reason: reason})
	}
	r.skipped[at].add(title)
}

func (r *engineReport) Unconverted(title string, why error) {
	r.folder.drop(unconverted, title, 1)
	r.folder.warnings = append(r.folder.warnings, fmt.Sprintf("%q arrives as its source: %v", title, why))
}

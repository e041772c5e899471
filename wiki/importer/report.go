package importer

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/report"
)

// unconverted is the reason under which the summary counts pages that arrive as their source.
const unconverted = "formatting of pages that arrive as their source"

// wikiReport implements [oldwiki.Report].
type wikiReport struct {
	to      *report.Report
	skipped []report.Group
	renamed report.Group
}

// Describe names the engine.
func (e *engineSource) Describe(s *Summary) {
	s.Engine, s.Renamed = e.wiki.Engine, e.report.renamed
	s.Skipped = append(s.Skipped, e.report.skipped...)
}

func (r *wikiReport) Dropped(reason, title string, n int) {
	if reason == draft.MissingFiles {
		r.to.Missing[title] = n
		return
	}
	r.to.Drop(reason, title, n)
}

func (r *wikiReport) Renamed(title, name string) { r.renamed.Add(title + " to " + name) }

func (r *wikiReport) Refused(title string, why error) {
	r.to.Refuse(strconv.Quote(title), why)
}

func (r *wikiReport) Skipped(reason, title string) {
	at := slices.IndexFunc(r.skipped, func(g report.Group) bool { return g.Reason == reason })
	if at < 0 {
		at = len(r.skipped)
		r.skipped = append(r.skipped, report.Group{Reason: reason})
	}
	r.skipped[at].Add(title)
}

func (r *wikiReport) Unconverted(title string, why error) {
	r.to.Drop(unconverted, title, 1)
	r.to.Warn(fmt.Sprintf("%q arrives as its source: %v", title, why))
}

func (r *wikiReport) Lost(title string, words []string) { r.to.Lose(title, words) }

func (r *wikiReport) Warn(warning string) { r.to.Warn(warning) }

package engine

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/draft"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/report"
)

// unconverted is the reason under which the summary counts pages that arrive as their source.
const unconverted = "formatting of pages that arrive as their source"

// wikiReport implements [oldwiki.Report].
type wikiReport struct {
	to      *report.Report
	skipped []report.Group
	renamed report.Group
}

// Name returns the name of the engine, such as "MediaWiki".
func (e *Source) Name() string { return e.wiki.Engine }

// Closed names the pages and folders that not everybody may read in the source. "/" is the whole wiki.
func (e *Source) Closed() []string { return e.wiki.Closed }

// Renamed counts the pages and files whose titles are no names in the wiki.
func (e *Source) Renamed() report.Group { return e.report.renamed }

// Skipped counts the pages and files that are left out on purpose.
func (e *Source) Skipped() []report.Group { return e.report.skipped }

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

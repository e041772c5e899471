package importer

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/report"
)

// Group counts the files to which one reason applies.
type Group = report.Group

// Loss lists the words that a source shows, and its page does not.
type Loss = report.Loss

// Summary describes the source.
func (im *Import) Summary() Summary {
	inv := im.inventory
	s := Summary{
		Pages: len(inv.Pages) + len(inv.History.Tips), Files: len(inv.Files), Revisions: inv.History.Revisions,
		Refused: slices.Clone(inv.Report.Refused), Dropped: inv.Report.Dropped(), Missing: inv.Report.MissingPictures(),
		Borrowed: inv.Outside(), Skipped: inv.Skipped(), Losses: inv.Report.Losses(),
	}
	if im.placement != nil {
		s.Files, s.BelowPages = len(im.placement.Files()), im.placement.Moved()
	}
	im.source.Describe(&s)
	s.Skipped = slices.DeleteFunc(s.Skipped, func(g report.Group) bool { return g.Files == 0 })
	return s
}

// Warnings returns what the user should know about the source as a whole.
func (im *Import) Warnings() []string {
	warnings := im.inventory.Warnings()
	hasBetterAdvice := im.inventory.HasExcluded() || len(im.inventory.Report.Refused) > 0
	if len(im.inventory.Pages)+len(im.inventory.History.Tips) == 0 && !hasBetterAdvice {
		warnings = append(warnings, "the source has no pages. Only Markdown, MDX and HTML files become pages; "+
			"an archive or a dump of a wiki must be imported by itself")
	}
	return warnings
}

// Result is what an import did, or would do.
type Result struct {
	Done     int      // pages, or revisions of a history
	Pages    int      // that were written
	Written  []string // their names
	Files    int
	Skipped  int // unchanged, or deleted in the wiki
	Failed   int
	Digest   string
	Outcomes map[api.ImportOutcome][]string // names of pages and files
	Warnings []string
	// Exposures are the files that have more readers than their pages. One of Warnings names the first ones.
	Exposures []Exposure
	// StartPage is the page that the wiki's start page shows because of this import.
	StartPage string
}

func (im *Import) newResult() *Result {
	r := &Result{Failed: len(im.inventory.Report.Refused) + im.inventory.History.Lost, Outcomes: map[api.ImportOutcome][]string{}}
	r.Warnings = im.Warnings()
	return r
}

// add counts an entry. The stream counts the revisions that it has sent.
func (r *Result) add(e *entry) {
	outcome := e.result.Outcome
	hasRemark := e.result.Detail != "" && outcome != api.ImportFailed
	if hasRemark {
		r.Warnings = append(r.Warnings, e.result.Path+": "+e.result.Detail)
	}
	// With this outcome, only an erased item has a remark. Its page need not be deleted.
	if hasRemark && outcome == api.ImportKeptDeleted {
		r.Skipped++
		return
	}
	if e.tip == nil || !e.tip.Deleted || outcome != api.ImportUnchanged {
		r.Outcomes[outcome] = append(r.Outcomes[outcome], e.result.Path)
	}
	for _, warning := range e.result.Warnings {
		r.Warnings = append(r.Warnings, "check the merge of "+e.result.Path+": "+warning)
	}
	if e.Sum == "" && e.writes() {
		r.Pages++
		r.Written = append(r.Written, e.result.Path)
	}
	switch {
	case e.streamed:
	case outcome == api.ImportFailed:
		r.Failed++
		r.Warnings = append(r.Warnings, e.File+": "+e.result.Detail)
	case !e.writes():
		r.Skipped++
	case e.Sum != "":
		r.Files++
	default:
		r.Done++
	}
}

package importcmd

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/importer"
)

// importReport holds the facts that an import prints: the format of the source, a summary of what was found there, and
// the predicted or real result in the wiki.
type importReport struct {
	format  importer.Format
	summary importer.Summary
	result  *importer.Result
}

// importDetails are the JSON fields that a dry run and an import share.
type importDetails struct {
	Files     int                            `json:"files"`
	Failed    int                            `json:"failed"`
	Renamed   int                            `json:"renamed"`
	Missing   int                            `json:"missing_pictures"`
	LeftOut   []importer.Group               `json:"left_out"`
	Dropped   []importer.Group               `json:"dropped"`
	Outcomes  map[api.ImportOutcome][]string `json:"outcomes"`
	Losses    []importer.Loss                `json:"missing_words"`
	Exposures []importer.Exposure            `json:"exposed_files,omitempty"`
	StartPage string                         `json:"start_page,omitempty"`
}

func (r importReport) details(files int) importDetails {
	return importDetails{
		Files: files, Failed: r.result.Failed, Renamed: r.summary.Renamed.Files, Missing: r.summary.Missing.Count,
		LeftOut: r.summary.Skipped, Dropped: r.summary.Dropped, Outcomes: r.result.Outcomes,
		Losses: r.summary.Losses, StartPage: r.result.StartPage, Exposures: r.result.Exposures,
	}
}

// printPrediction prints the report r of a dry run, as text or JSON: what the source holds, and what an import would do
// to existing pages.
func (a app) printPrediction(r importReport) error {
	if !a.JSON {
		_, err := fmt.Fprintf(a.Stdout, "%s%snothing was written (--dry-run)\n", r.describeSource(), r.describeOutcomes(true))
		return err
	}
	pages := r.summary.Pages
	if r.summary.Git != nil {
		pages = r.summary.Git.Pages
	}
	return a.PrintJSON(struct {
		*gitsource.Report
		importDetails
		Pages int `json:"pages"`
	}{r.summary.Git, r.details(r.summary.Files), pages})
}

// printImport prints the report r of a finished import, as text or JSON: how many pages and files were written,
// unchanged or failed, the time that it took, and what happened to existing pages.
func (a app) printImport(r importReport, took time.Duration) error {
	if a.JSON {
		return a.PrintJSON(struct {
			Done    int     `json:"done"`
			Skipped int     `json:"skipped"`
			Digest  string  `json:"digest"`
			Seconds float64 `json:"seconds"`
			importDetails
		}{r.result.Done, r.result.Skipped, r.result.Digest, took.Seconds(), r.details(r.result.Files)})
	}
	what := words.Count(r.result.Done, "revision")
	if r.summary.Engine != "" {
		what = words.Count(r.result.Pages, "page") + " with " + what
	} else if !r.format.HasHistory {
		what = words.Count(r.result.Done, "page")
	}
	if r.result.Files > 0 {
		what += ", " + words.Count(r.result.Files, "file")
	}
	_, err := fmt.Fprintf(a.Stdout, "imported %s, %d unchanged, %d failed, in %.1f s\n%s", what, r.result.Skipped, r.result.Failed, took.Seconds(), r.describeOutcomes(false))
	return err
}

// DescribeUpload returns the text report for an import that an admin has started in the browser. It lists what was
// renamed, skipped or dropped, and what happened to existing pages. It omits the totals, which the web page shows
// itself.
func DescribeUpload(summary importer.Summary, result *importer.Result) string {
	r := importReport{summary: summary, result: result}
	return describeChanges(summary) + r.describeOutcomes(false)
}

// describeSource returns the part of an import report that counts the pages and files in the source, and lists what the
// import renames, skips or cannot convert.
func (r importReport) describeSource() string {
	var b strings.Builder
	s, failing := r.summary, ""
	if r.result.Failed > 0 {
		failing = fmt.Sprintf(", %d cannot be imported", r.result.Failed)
	}
	switch {
	case s.Engine != "":
		fmt.Fprintf(&b, "%s of %s with %s, %s%s\n",
			words.Count(s.Pages, "page"), s.Engine, words.Count(s.Revisions, "revision"), words.Count(s.Files, "other file"), failing)
	case s.Git != nil:
		b.WriteString(describeHistory(s.Git, s.Files))
	case r.format.HasHistory:
		fmt.Fprintf(&b, "%s of %s with %s%s\n", words.Count(s.Pages, "page"), r.format.Name, words.Count(s.Revisions, "revision"), failing)
	default:
		fmt.Fprintf(&b, "%s, %s%s\n", words.Count(s.Pages, "page"), words.Count(s.Files, "other file"), failing)
	}
	return b.String() + describeChanges(s)
}

// maxFilesListed bounds a line that names each private file of a source; --json lists all.
const maxFilesListed = 50

// describeChanges returns lines about how the imported content differs from the source with the summary s: renamed and
// skipped files, missing pictures, dropped markup and lost words. It is empty if nothing differs.
func describeChanges(s importer.Summary) string {
	var b strings.Builder
	files := func(g importer.Group) string {
		return words.Count(g.Files, "file") + " " + quoteFirst(g.Examples[:min(len(g.Examples), maxFilesListed)], g.Files)
	}
	if s.Renamed.Files > 0 {
		fmt.Fprintf(&b, "renamed: %s\n", files(s.Renamed))
	}
	if s.BelowPages.Files > 0 {
		fmt.Fprintf(&b, "stored below their pages: %s\n", files(s.BelowPages))
	}
	if s.Borrowed.Files > 0 {
		fmt.Fprintf(&b, "taken from beside the source: %s\n", files(s.Borrowed))
	}
	if s.Missing.Files > 0 {
		fmt.Fprintf(&b, "links to missing pictures: %d in %s\n", s.Missing.Count, files(s.Missing))
	}
	for _, g := range s.Skipped {
		fmt.Fprintf(&b, "skipped, %s: %s\n", g.Reason, files(g))
	}
	for _, g := range s.Dropped {
		fmt.Fprintf(&b, "dropped, %s: %d in %s\n", g.Reason, g.Count, files(g))
	}
	return b.String() + describeLosses(s.Losses)
}

// The report lists the missing words of so many files, and so many of each; --json has more.
const (
	maxLossesListed = 20
	maxWordsListed  = 12
)

// describeLosses returns the part of the report that lists, for each file in losses, the words of the source that the
// conversion to Markdown has lost. Long lists are cut short.
func describeLosses(losses []importer.Loss) string {
	if len(losses) == 0 {
		return ""
	}
	total := 0
	for _, l := range losses {
		total += l.Count
	}
	var b strings.Builder
	fmt.Fprintf(&b, "missing after the conversion: %s in %s\n", words.Count(total, "word"), words.Count(len(losses), "file"))
	for _, l := range losses[:min(len(losses), maxLossesListed)] {
		listed := strings.Join(l.Words[:min(len(l.Words), maxWordsListed)], " ")
		if l.Count > maxWordsListed {
			listed += " …"
		}
		fmt.Fprintf(&b, "  %q: %d (%s)\n", l.File, l.Count, listed)
	}
	if more := len(losses) - maxLossesListed; more > 0 {
		fmt.Fprintf(&b, "  and %d more; --json lists all\n", more)
	}
	return b.String()
}

// maxOutcomeNames is how many pages a line of the report names; --json lists all.
const maxOutcomeNames = 10

// describeOutcomes returns lines that name the imported pages and files which the wiki had already, grouped by what
// happens to them: updated, merged, overwritten, kept deleted or in conflict. If all is set, a first line counts the
// new and the unchanged ones.
func (r importReport) describeOutcomes(all bool) string {
	var b strings.Builder
	outcomes := r.result.Outcomes
	if all && outcomes != nil {
		fmt.Fprintf(&b, "%d new, %d unchanged\n", len(outcomes[api.ImportCreated]), len(outcomes[api.ImportUnchanged]))
	}
	for _, line := range []struct {
		outcome api.ImportOutcome
		label   string
	}{
		{api.ImportUpdated, "updated"},
		{api.ImportMerged, "merged with edits in the wiki"},
		{api.ImportOverwritten, "overwritten"},
		{api.ImportKeptDeleted, "deleted in the wiki, not restored"},
		{api.ImportConflict, "in conflict, both versions kept"},
	} {
		if names := outcomes[line.outcome]; len(names) > 0 {
			fmt.Fprintf(&b, "%s: %d %s\n", line.label, len(names), quoteFirst(names[:min(len(names), maxOutcomeNames)], len(names)))
		}
	}
	if r.result.StartPage != "" {
		fmt.Fprintf(&b, "start page: Home shows %q\n", r.result.StartPage)
	}
	return b.String()
}

// quoteFirst formats names as a quoted list in parentheses. If total is greater than len(names), an ellipsis stands for
// the rest: ("a.md", "b.md", …).
func quoteFirst(names []string, total int) string {
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, strconv.Quote(name))
	}
	if total > len(names) {
		quoted = append(quoted, "…")
	}
	return "(" + strings.Join(quoted, ", ") + ")"
}

// describeHistory returns the lines that summarize the git repository r before an import: its branch, commits and
// pages, and what is skipped. files is the number of attachments in the newest commit.
func describeHistory(r *gitsource.Report, files int) string {
	var b strings.Builder
	day := func(t time.Time) string { return t.Format("2006-01-02") }
	fmt.Fprintf(&b, "%s (%s): %s with %d merges, from %s to %s\n",
		strings.TrimPrefix(r.Branch, "refs/heads/"), cli.Abbreviate(r.Tip), words.Count(r.Commits, "commit"), r.Merges, day(r.First), day(r.Last))
	fmt.Fprintf(&b, "%s of %s, %d of them current; %s, %s\n",
		words.Count(r.Revisions, "revision"), words.Count(r.PagesEver, "page"), r.Pages, words.Count(r.Renames, "rename"), words.Count(r.Deletes, "deletion"))
	if r.Shallow {
		fmt.Fprintln(&b, "the repository is a shallow clone, so its older history is missing")
	}
	if files > 0 {
		fmt.Fprintf(&b, "%s of the newest commit, without older versions\n", words.Count(files, "other file"))
	}
	for _, s := range r.Skipped {
		if s.Reason == gitsource.NotMarkdown {
			continue // the files say more
		}
		more := ""
		if s.Files > len(s.Examples) {
			more = ", …"
		}
		fmt.Fprintf(&b, "skipped, %s: %s, %s (%q%s)\n", s.Reason, words.Count(s.Files, "file"), words.Count(s.Changes, "change"), s.Examples, more)
	}
	return b.String()
}

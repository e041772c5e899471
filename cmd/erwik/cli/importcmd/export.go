package importcmd

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/exporter"
)

func (a app) exportCommand() *cobra.Command {
	var prune, strict bool
	c := a.AsClient(&cobra.Command{
		Use: "export DIR", Short: "Export all pages and files to a folder", Args: cobra.ExactArgs(1),
		Long: `Export all pages and files to a folder. A hidden manifest keeps their names, order,
authors and dates, so that an import of the folder gives the same pages and files.
History, comments and access rules are only in a backup.

The export has what you may read. With --data, that includes all closed pages. With a token
in ERWIK_EDIT_TOKEN, or one that "erwik login" has stored, it includes the closed pages of
that user. For an export to publish, use none of them; "erwik logout" removes a login.

A second export to the folder names the files whose pages were deleted or renamed.`,
		RunE: func(c *cobra.Command, args []string) error {
			if a.Credential.Type == credential.Login { // unlike the other credentials, nothing in the call shows it
				a.PrintWarnings([]string{fmt.Sprintf("using %s, so the export may hold pages that visitors cannot read. "+
					"To export as a visitor, first run: erwik logout %s", a.Credential, a.Credential.From)})
			}
			start, bar := time.Now(), a.NewStageBar()
			result, err := exporter.Run(c.Context(), *a.API(), args[0], exporter.Options{Prune: prune, Progress: bar.Set})
			bar.Finish()
			a.PrintNotes(result.Warnings)
			a.warnOfMovedAside(result.Replaced, args[0])
			if err != nil {
				return err
			}
			if err := a.printExport(result, args[0], time.Since(start)); err != nil {
				return err
			}
			return a.judgeExport(result, prune, strict)
		},
	})
	c.Flags().BoolVar(&prune, "prune", false, "remove what the wiki has deleted or renamed since an earlier export, unless it was changed in the folder")
	c.Flags().BoolVar(&strict, "strict", true, "exit with status 1 if a page is in conflict, or the node is still copying the wiki")
	return c
}

func (a app) printExport(r exporter.Result, dir string, took time.Duration) error {
	if a.JSON {
		return a.PrintJSON(exportOutput{
			Pages: r.Pages, Files: r.Files, Failed: len(r.Failed), Seconds: took.Seconds(), Partial: r.Partial, Stale: r.Stale, Replaced: r.Replaced,
		})
	}
	what := words.Count(r.Pages, "page")
	if r.Files > 0 {
		what += " and " + words.Count(r.Files, "file")
	}
	fmt.Fprintf(a.Stdout, "exported %s to %s in %.1f s\n", what, dir, took.Seconds())
	if len(r.Stale.Pruned) > 0 {
		fmt.Fprintf(a.Stdout, "removed %s\n", someFiles(r.Stale.Pruned, "stale file"))
	}
	return nil
}

// warnOfMovedAside names the files in the export folder dir that held versions which this node does not know. The
// export has replaced them, so the warning says where their earlier content was kept.
func (a app) warnOfMovedAside(files []string, dir string) {
	if len(files) > 0 {
		fmt.Fprintf(a.Stderr, "erwik: replaced %s, but %s. The earlier files are in %s\n",
			someFiles(files, "file"), lacksVersions, filepath.Join(dir, exporter.ReplacedFolder))
	}
}

const lacksVersions = "this node lacks the exported versions, so it is behind or has another wiki"

// judgeExport reports the problems of a finished export to a folder: content omitted because of access rules, leftover
// files that match no current page or attachment, and items that failed. It returns an error if something that the
// caller may read is missing, or if prune is set and the export could not tell whether some leftover files are safe to remove.
func (a app) judgeExport(r exporter.Result, prune, strict bool) error {
	if r.Partial {
		fmt.Fprintln(a.Stderr, "erwik: the export lacks what access rules hide from you. For all of it, add --data DIR, or set ERWIK_EDIT_TOKEN to an admin's token")
	}
	doubt := cmp.Or(r.Incomplete, lacksVersions)
	for _, stale := range []struct {
		files []string
		why   string
	}{
		{r.Stale.Gone, "deleted or renamed in the wiki; to remove such files, add --prune"},
		{r.Stale.Changed, "deleted or renamed in the wiki, but changed in the folder"},
		{r.Stale.Unknown, doubt},
		{r.Stale.Unlisted, "not in this export, and not listed by any earlier one, so perhaps your own"},
	} {
		if len(stale.files) > 0 {
			fmt.Fprintf(a.Stderr, "erwik: kept %s: %s\n", someFiles(stale.files, "stale file"), stale.why)
		}
	}
	for _, err := range r.Failed {
		fmt.Fprintf(a.Stderr, "erwik: not exported: %v\n", err)
	}
	for _, name := range r.Conflicts {
		fmt.Fprintf(a.Stderr, "erwik: %q is in conflict, so only one of its versions was exported\n", name)
	}
	if r.IsBehind {
		fmt.Fprintln(a.Stderr, "erwik: this node is still copying the wiki, so the export may lack pages and edits")
	}
	switch {
	case len(r.Failed) > 0:
		return fmt.Errorf("%d of %d not exported", len(r.Failed), len(r.Failed)+r.Pages+r.Files)
	case strict && r.IsBehind:
		return errors.New("the export may be incomplete; repeat it later")
	case strict && len(r.Conflicts) > 0:
		return fmt.Errorf("the export lacks the other versions of %s; see  erwik conflicts", words.Count(len(r.Conflicts), "conflict"))
	case prune && len(r.Stale.Unknown) > 0:
		return fmt.Errorf("%s not pruned: that needs a complete export of the same wiki", words.Count(len(r.Stale.Unknown), "file"))
	}
	return nil
}

// someFiles formats the number of files and their first few names. For the kind "stale file", the result looks like: 2
// stale files ("a.md", "b.md").
func someFiles(files []string, kind string) string {
	return words.Count(len(files), kind) + " " + quoteFirst(files[:min(len(files), maxOutcomeNames)], len(files))
}

// exportOutput is what "erwik export --json" prints.
type exportOutput struct {
	Failed   int            `json:"failed"`
	Files    int            `json:"files"`
	Pages    int            `json:"pages"`
	Seconds  float64        `json:"seconds"`
	Partial  bool           `json:"partial,omitempty"` // access rules may have hidden pages and files
	Stale    exporter.Stale `json:"stale,omitzero"`
	Replaced []string       `json:"replaced,omitempty"`
}

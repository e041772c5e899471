package importcmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/lib/words"
)

// warnOfClosed warns before an import if the source has pages with restricted read access. Access rules are not
// imported, so those pages could become public. On a terminal it asks whether to continue, and returns an error if the
// user declines. It does not ask in a dry run, or if there is nothing to write.
func (a app) warnOfClosed(c *cobra.Command, r importReport, f *importFlags) error {
	warning := closedWarning(c, r)
	if warning == "" {
		return nil
	}
	if f.dryRun || a.Keyboard() == nil || r.result.Pages+r.result.Files == 0 {
		a.PrintNotes([]string{warning})
		return nil
	}
	if !a.Confirm(warning) {
		return errors.New("nothing was imported; set the rules, and import again")
	}
	return nil
}

// closedWarning returns a warning that the source of an import has pages with restricted read access, or "" if it has
// none. If the report r names those pages, the warning includes the "erwik access set" commands that restrict them in
// this wiki too, with the --data flag that c was given.
func closedWarning(c *cobra.Command, r importReport) string {
	if r.summary.ClosedExport {
		return "the source is an export of a wiki with closed pages. An import brings no access rules along, " +
			"so check who can read here:  erwik access ls"
	}
	if len(r.summary.Closed) == 0 {
		return ""
	}
	data := ""
	if c.Flags().Changed("data") {
		data = " --data " + words.Quote(cli.DataOf(c))
	}
	var warning strings.Builder
	fmt.Fprintf(&warning, "%s closes %s to some readers, and its access rules are not imported. Unless a rule of this wiki "+
		"covers them, every reader sees these pages, their files and their history. To close them:",
		r.summary.Engine, words.List(r.summary.Closed))
	for _, name := range r.summary.Closed {
		fmt.Fprintf(&warning, "\n  erwik access set %s --read admins --write admins%s", words.Quote(name), data)
	}
	return warning.String()
}

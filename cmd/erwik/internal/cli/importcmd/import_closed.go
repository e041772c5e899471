package importcmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/cli"
	"github.com/erwik/erwik/internal/lib/words"
)

// warnOfClosed warns before anything is written if the source in the report r hides pages from some readers, because an
// import brings no access rules along. On a terminal it asks whether to go on, and returns an error after a no. Scripts
// and dry runs only get the warning.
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

// closedWarning returns the warning that the source in the report r has pages for a limited audience, with the commands
// that close them in this wiki. Those repeat the --data of c. It returns "" for a source that hides nothing.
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

package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/lib/words"
)

// warnOfClosed names what the source hides from some readers, before anything is written. On a terminal, it asks
// whether to go on.
func (a *app) warnOfClosed(c *cobra.Command, r importReport, f *importFlags) error {
	if len(r.summary.Closed) == 0 {
		return nil
	}
	data := ""
	if c.Flags().Changed("data") {
		data = " --data " + words.Quote(f.data)
	}
	var warning strings.Builder
	fmt.Fprintf(&warning, "%s closes %s to some readers, and its access rules are not imported. Unless a rule of this wiki "+
		"covers them, every reader sees these pages, their files and their history. To close them:",
		r.summary.Engine, words.List(r.summary.Closed))
	for _, name := range r.summary.Closed {
		fmt.Fprintf(&warning, "\n  erwik access set %s --read admins --write admins%s", words.Quote(name), data)
	}
	if f.dryRun || a.keyboard() == nil || r.result.Pages+r.result.Files == 0 {
		a.warn([]string{warning.String()})
		return nil
	}
	if !a.agrees(warning.String()) {
		return errors.New("nothing was imported; set the rules, and import again")
	}
	return nil
}

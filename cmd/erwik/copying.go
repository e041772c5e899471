package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
)

// copyLineEvery is how often a terminal gets the progress of a copy.
const copyLineEvery = 2 * time.Second

func copyLine(c *api.Copy) string {
	if c.Missing == 0 {
		return "waiting for the wiki: no neighbor has told yet what is missing here"
	}
	return "copying the wiki: " + c.String()
}

// showCopies keeps one line of the terminal up to date while the node copies, until ctx ends.
func (a *app) showCopies(ctx context.Context, copying func() *api.Copy) {
	const clearLine = "\r\x1b[K"
	shown := false
	for task.Sleep(ctx, copyLineEvery) {
		c := copying()
		if c != nil {
			fmt.Fprint(verbatim(a.stdout), clearLine, strings.Map(visible, copyLine(c)), "\r") // a log line overwrites it
		} else if shown {
			fmt.Fprintln(verbatim(a.stdout), clearLine+"the copy is complete")
		}
		shown = c != nil
	}
}

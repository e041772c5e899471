package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/node"
	"github.com/erwik/erwik/internal/words"
	"github.com/erwik/erwik/storage"
)

func (a *app) restoreCommand() *cobra.Command {
	data, asNew := "", false
	c := &cobra.Command{
		Use: "restore FILE", Short: "Make a data directory from a backup", Args: cobra.ExactArgs(1),
		Long: `Make a data directory from a file of "erwik backup". The directory must be empty or
missing. A file that was changed or cut off is refused, and leaves nothing.

The restored node takes the place of the old one, which must never run again. Saves that
were made after the backup come back from the other nodes.

With --as-new, the copy can run beside the old node. It gets a new key, and is a wiki of
its own until it joins another node.`,
		Example: "  erwik restore wiki.backup --data wiki\n  ssh other.example 'cat wiki.backup' | erwik restore - --data copy --as-new",
		RunE: func(c *cobra.Command, args []string) error {
			ctx, stop := untilSignal(c.Context())
			defer stop()
			from, size := a.stdin, int64(-1)
			if args[0] != "-" {
				file, err := os.Open(args[0])
				if err != nil {
					return fmt.Errorf("restore: %w", err)
				}
				defer file.Close()
				if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
					size = info.Size()
				}
				from = file
			}
			defer a.preserveOwner(data, futureNode)()
			begin := time.Now()
			bar := a.byteProgress(size, "restoring")
			about, err := storage.Restore(ctx, storage.Config{Dir: data}, io.TeeReader(from, bar), asNew)
			bar.Finish()
			if errors.Is(err, storage.ErrLocked) {
				return node.ExplainData(data, err)
			}
			if err != nil {
				return err
			}
			seconds := time.Since(begin).Seconds()
			if a.json {
				return a.printJSON(restoreOutput{Backup: about, Data: data, Seconds: seconds})
			}
			fmt.Fprint(a.stderr, afterRestore(about, data, asNew))
			_, err = fmt.Fprintf(a.stdout, "restored %s of node %s, as of %s, to %s in %.1f s\n", contents(about), about.Name, localTime(about.Time), data, seconds)
			return err
		},
	}
	a.dataFlag(c, &data)
	c.Flags().Lookup("data").Usage = "data directory to make (ERWIK_DATA)"
	c.Flags().BoolVar(&asNew, "as-new", false, "give the copy a new key, so that it can run beside the old node")
	c.Flags().BoolVar(&a.json, "json", false, "print JSON")
	return c
}

// afterRestore returns what to do next.
func afterRestore(b storage.Backup, data string, asNew bool) string {
	serve := "erwik serve --data " + words.Quote(data)
	switch {
	case asNew:
		return "To join the wiki again:   " + serve + " --name NAME --join HOST:PORT --token TOKEN\n" +
			"As a wiki of its own:     " + serve + " --name NAME\n"
	case b.Members > 1:
		return "Start the node:  " + serve + " --name " + words.Quote(b.Name) + "\n" +
			"The old node must never run again. Later saves come back from the other nodes.\n" +
			"When the node has found them, look for problems:  erwik doctor\n"
	}
	return "Start the node:  " + serve + " --name " + words.Quote(b.Name) + "\nThe old node must never run again.\n" +
		"If it has joined a mesh since the backup, or has a new address, add:  --join HOST:PORT --token TOKEN\n"
}

package operatecmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/node"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
)

var errIncompleteRestore = errors.New("restore: the backup is incomplete. All that it has is restored, and the node can start; " +
	"it fetches the rest from other nodes, if they have it")

func (a app) restoreCommand() *cobra.Command {
	data, options, strict := "", node.RestoreOptions{}, true
	c := &cobra.Command{
		Use: "restore FILE", Short: "Make a data directory from a backup", Args: cobra.ExactArgs(1),
		Long: `Make a data directory from a file of "erwik backup". The directory must be empty or
missing. A file that was changed or cut off is refused, and leaves nothing. If the
backup lacks something, the command restores the rest, names that, and fails.

The restored node takes the place of the old one, which must never run again. Saves that
were made after the backup come back from the other nodes. Start it with its old flags,
and with --join and a token of a running node: it otherwise follows the access rules of
the backup until it meets another.

With --as-new, the copy can run beside the old node. It gets a new key, and is a wiki of
its own until it joins another node. Use that to rehearse a restore: without it, the copy
connects to the other nodes, and its edits reach the real wiki.

Users that were removed after the backup are back, and so are the logins and tokens that
were ended since, unless another node still knows better. --end-logins ends all logins,
links and tokens on all nodes, when this one starts. Passwords stay.`,
		RunE: func(c *cobra.Command, args []string) error {
			ctx, stop := cli.UntilSignal(c.Context())
			defer stop()
			from, size := a.Stdin, int64(-1)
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
			defer a.PreserveOwner(data, cli.FutureNode)()
			begin := time.Now()
			bar := a.ByteProgress(size, "restoring")
			about, err := node.Restore(ctx, data, io.TeeReader(from, bar), options)
			bar.Finish()
			if errors.Is(err, storage.ErrLocked) {
				return node.ExplainData(data, err)
			}
			var missing error
			if errors.Is(err, volume.ErrPacked) {
				missing = fmt.Errorf("%w\n  All else is restored, and the node can start. Unpack that archive in the folder volumes of a Linux host", err)
			} else if err != nil {
				return err
			}
			if strict && about.Incomplete > 0 {
				missing = errors.Join(missing, errIncompleteRestore)
			}
			seconds := time.Since(begin).Seconds()
			warnings := restoreWarnings(about, options)
			a.PrintNotes(warnings)
			if a.JSON {
				return errors.Join(a.PrintJSON(restoreOutput{Backup: about, Data: data, Seconds: seconds, Warnings: warnings}), missing)
			}
			fmt.Fprint(a.Stderr, afterRestore(about, data, options.AsNew))
			_, err = fmt.Fprintf(a.Stdout, "restored %s of node %s, as of %s, to %s in %.1f s\n%s",
				contents(about), nodeOf(about), cli.LocalTime(about.Time), data, seconds, endOfSummary(about))
			return errors.Join(err, missing)
		},
	}
	c.Flags().StringVar(&data, "data", a.DataByDefault(), "data directory to make (ERWIK_DATA)")
	c.Flags().BoolVar(&options.AsNew, "as-new", false, "give the copy a new key, so that it can run beside the old node")
	c.Flags().BoolVar(&options.EndLogins, "end-logins", false, "end all logins and tokens of all users, on all nodes")
	c.Flags().BoolVar(&strict, "strict", true, "exit with status 1 if the backup is incomplete; the directory is kept")
	c.Flags().BoolVar(&a.JSON, "json", false, "print JSON")
	return c
}

// restoreWarnings returns what an operator must know after restoring the backup b with options: which data the node
// lacks, and which outdated data is back, such as removed users and old access rules.
func restoreWarnings(b storage.Backup, options node.RestoreOptions) []string {
	warnings := append([]string{}, lacks(b)...)
	if b.Inventory == nil {
		warnings = append(warnings, "the backup is from an earlier release: it has no kept messages, and does not say "+
			"whether it lacks objects or deployed services. After the start, erwik doctor does")
	}
	if services := node.VolumesIn(b); len(services) > 0 {
		warnings = append(warnings, "a volume has only one copy, so no other node brings back what was written after the backup to: "+
			strings.Join(services, ", ")+". If its host was another node, and is lost:  erwik volume rebind "+services[0]+" HOST")
	}
	if outdated := outdatedRules(b, options.AsNew); outdated != "" {
		warnings = append(warnings, outdated)
	}
	if !node.MayHaveUsers(b) {
		return warnings
	}
	back := "users that were removed after the backup are back, with the passwords and rights of that time, unless another " +
		"node still knows better. Check:  erwik user ls  and  erwik access ls"
	if options.EndLogins {
		return append(warnings, back, "all logins and tokens end when the node starts")
	}
	return append(warnings, back, "old logins and tokens work again in the same way. To end all of them, restore with --end-logins")
}

// outdatedRules returns a warning if a node that is restored from the backup b knows no other node, from which it could
// learn newer access rules. That does not count for an independent copy (asNew). Otherwise it returns "".
func outdatedRules(b storage.Backup, asNew bool) string {
	if b.Members != 1 || asNew {
		return ""
	}
	return "the backup knows no other node. If the wiki has others by now, this node follows its old access rules until they " +
		"find it. To prevent that, start it with  --join HOST:PORT --token TOKEN  of a running node, even if it never had these flags"
}

// afterRestore returns the instructions for starting the node that was restored from the backup b into the given data
// directory. They differ for a copy with a new key (asNew), a member of a mesh, and a single node.
func afterRestore(b storage.Backup, data string, asNew bool) string {
	serve, name := "erwik serve --data "+words.Quote(data), words.Quote(b.Name)
	if nodeOf(b) != b.Name {
		name = "NAME"
	}
	const oldFlags = "Add the flags or the --config that it had, such as --listen, --url and --runtime: a backup does not hold them.\n"
	const rehearsal = "If this is only a rehearsal, do not start it: its edits would reach the real wiki. Restore with --as-new instead.\n"
	exception := ""
	if len(node.VolumesIn(b)) > 0 {
		exception = ", but not writes to volumes"
	}
	switch {
	case asNew:
		return "To join the wiki again:   " + serve + " --name NAME --join HOST:PORT --token TOKEN\n" +
			"As a wiki of its own:     " + serve + " --name NAME\n"
	case b.Members > 1:
		return "Start the node:  " + serve + " --name " + name + "\n" + oldFlags +
			"If other nodes still run, add  --join HOST:PORT --token TOKEN  so that visitors' edits wait for today's access rules.\n" +
			"The old node must never run again. Later saves come back from the other nodes" + exception + ".\n" +
			"When the node has found them, look for problems:  erwik doctor --data " + words.Quote(data) + "\n" + rehearsal
	}
	return "Start the node:  " + serve + " --name " + name + "\n" + oldFlags + "The old node must never run again.\n" +
		"If it has joined a mesh since the backup, or has a new address, add:  --join HOST:PORT --token TOKEN\n" + rehearsal
}

// restoreOutput is what "erwik restore --json" prints.
type restoreOutput struct {
	Backup   storage.Backup `json:"backup"`
	Data     string         `json:"data"`
	Seconds  float64        `json:"seconds"`
	Warnings []string       `json:"warnings"`
}

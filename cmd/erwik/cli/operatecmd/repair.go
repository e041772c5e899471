package operatecmd

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) repairCommand() *cobra.Command {
	accept, force := false, false
	c := a.Calling(credential.Operator, &cobra.Command{
		Use: "repair [BACKUP]", Short: "Take what a running node has lost from a backup", Args: cobra.MaximumNArgs(1),
		Long: `Give a running node the saves and attachments that it has lost, from a backup of any node
of its wiki. Later saves stay, and bans and erasures hold. It can be repeated with other
backups. The exit status is 1 while something is still missing.

If no backup and no other node has the rest, --accept-loss ends the wait. Removed users
may then be back, and users may read what a lost rule had closed. So first correct what
"erwik user ls" and "erwik access ls" show. If access rules are lost, it also shuts visitors
out of the whole wiki, on all nodes, until you open it again. It repeats lost bans.
Without --force, it first takes what the node's scheduled backups have, and refuses while
a stick could bring saves back.`,
	}, func(call cli.Call) (err error) {
		switch {
		case accept == (len(call.Args) == 1):
			return cli.Usage(errors.New("repair: name a backup, or give --accept-loss"))
		case force && !accept:
			return cli.Usage(errors.New("repair: --force needs --accept-loss"))
		case accept:
			err = acceptLoss(call, force)
		default:
			err = repairFrom(call, call.Args[0])
		}
		return err
	})
	c.Flags().BoolVar(&accept, "accept-loss", false, "go on without the saves that are still missing")
	c.Flags().BoolVar(&force, "force", false, "with --accept-loss: also if a scheduled backup or a carried member may have them")
	return c
}

// repairFrom uploads the backup in the named file, or on standard input for "-", to the running node, which uses it to
// recover data lost to disk damage. It returns an error while commits or attachments are still missing, so that a
// script can go on with another backup.
func repairFrom(call cli.Call, name string) error {
	from := call.Stdin
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return fmt.Errorf("repair: %w", err)
		}
		defer file.Close()
		from = file
	}
	bar := call.ByteProgress(-1, "reading")
	done, raw, err := apiclient.Do[api.Repaired](call.Ctx, call.Client, apiclient.Request{
		Method: http.MethodPost, Path: apiclient.Prefix + "repair", Body: io.TeeReader(from, bar), Length: -1, ContentType: "application/octet-stream",
	})
	bar.Finish()
	if err != nil {
		return err
	}
	if done.Left > 0 {
		call.PrintWarnings([]string{"not taken, as part of another wiki or for lack of earlier ones: " + words.Count(done.Left, "commit")})
	}
	err = call.Print(raw, "took %s and %s of attachments from the backup\n", words.Count(done.Commits, "commit"), words.Size(uint64(done.FileBytes)))
	switch {
	case err != nil:
		return err
	case done.Missing > 0:
		return fmt.Errorf("still missing: up to %s. Try another backup, or go on without them:  erwik repair --accept-loss --data DIR",
			words.Count(done.Missing, "commit"))
	case done.Incomplete > 0:
		return fmt.Errorf("still missing at this node: %s. Try another backup, or see:  erwik doctor --data DIR", words.Count(done.Incomplete, "file revision"))
	case done.Left > 0 && done.Commits == 0 && done.FileBytes == 0:
		return errors.New("nothing in this backup fits this node. Try another backup")
	}
	return nil
}

// acceptLoss tells a damaged node to give up recovering the commits that it has lost, and prints the consequences. For
// example, visitors may be locked out of folders whose access rules could have been lost. With force, the node gives up
// even if a scheduled backup or a USB stick might still have the commits.
func acceptLoss(call cli.Call, force bool) error {
	path := "repair/accept-loss"
	if force {
		path += "?force=1"
	}
	loss, raw, err := apiclient.Send[api.AcceptedLoss](call.Ctx, call.Client, http.MethodPost, path, api.Empty{})
	if err != nil {
		return err
	}
	if loss.Taken > 0 {
		call.PrintWarnings([]string{"taken from a scheduled backup, and not given up: " + words.Count(loss.Taken, "commit")})
	}
	if loss.Reissued > 0 {
		call.PrintWarnings([]string{"still readable, and saved again under new hashes, so that git and other nodes get them: " + words.Count(loss.Reissued, "commit")})
	}
	if loss.Commits == 0 {
		return call.Print(raw, "no saves are missing\n")
	}
	if len(loss.Closed) > 0 {
		call.PrintWarnings([]string{"access rules may be lost, so these folders are now closed to visitors, on all nodes and at all sites: " + strings.Join(loss.Closed, ", ")})
	}
	if len(loss.Banned) > 0 {
		call.PrintWarnings([]string{"bans were lost, so these nodes are banned again: " + strings.Join(loss.Banned, ", ")})
	}
	if len(loss.Unbanned) > 0 {
		call.PrintWarnings([]string{"bans were lost that this node may not repeat. On the mesh's founder, ban: " + strings.Join(loss.Unbanned, ", ")})
	}
	if loss.Access {
		call.PrintWarnings([]string{"changes of accounts and rules, and erasures, may be undone. Check:  erwik user ls  and  erwik access ls"})
	}
	return call.Print(raw, "the node goes on without up to %s; see what is left to do:  erwik doctor --data DIR\n", words.Count(loss.Commits, "commit"))
}

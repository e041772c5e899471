package servecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/farm"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/node"
)

func (a app) farmCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{Use: "farm", Short: "Host many wikis behind one port"},
		a.farmServe(), a.farmAdd(), a.farmRemove(), a.farmList())
}

// onFarm sets up c as a subcommand of "erwik farm", which hosts many wikis on one machine, and returns c. It adds
// --data, and installs the run function as the action. That function receives the farm's directory and the validated
// host name from the first argument, or "" if there are no arguments.
func (a app) onFarm(c *cobra.Command, run func(dir farm.Dir, host string) error) *cobra.Command {
	dir := c.Flags().String("data", "", "directory of the farm (ERWIK_DATA; default: that of a node, with -farm appended)")
	c.RunE = func(_ *cobra.Command, args []string) (err error) {
		var host string
		if len(args) > 0 {
			if host, err = farm.ParseHost(args[0]); err != nil {
				return cli.Usage(err)
			}
		}
		return run(farm.Dir(cmp.Or(*dir, a.Getenv("ERWIK_DATA"), cli.DefaultData(a.Getenv)+"-farm")), host)
	}
	return c
}

func (a app) farmAdd() *cobra.Command {
	var s farm.Settings
	c := &cobra.Command{Use: "add HOST", Short: "Add a wiki", Args: cobra.ExactArgs(1)}
	f := c.Flags()
	quota := f.String("quota", "1GiB", "limit of its data directory")
	f.StringVar(&s.Owner, "owner", "", "account that pays for it at the farm's --ledger")
	f.StringVar(&s.MeshListen, "mesh-listen", "", "address of its own, on which it listens for other nodes")
	f.StringVar(&s.Join, "join", "", "HOST:PORT of a node that it joins; HOST alone means port 8000")
	f.StringVar(&s.Token, "token", "", "join token of that node")
	return a.onFarm(c, func(dir farm.Dir, host string) error {
		if s.Host, s.Quota = host, words.ParseSize(*quota); s.Quota == 0 {
			return cli.Usage(fmt.Errorf("--quota %q: want a size such as 500MiB", *quota))
		}
		if (s.Join == "") != (s.Token == "") {
			return cli.Usage(errors.New("--join and --token need each other"))
		}
		if err := wikiSettings(farm.Job{Settings: s}).Check(); err != nil {
			return cli.Usage(errors.New(strings.Replace(err.Error(), "--listen", "--mesh-listen", 1)))
		}
		link, err := addWiki(c.Context(), dir, s)
		if err != nil {
			return err
		}
		if link == "" {
			return a.Print(nil, "added %s, with its data in %s\n", host, dir.Data(host))
		}
		return a.Print(nil, "added %s, with its data in %s\nTo become its admin and invite people, open this link within three days. "+
			"Change its start if the farm has another port, or HTTPS:\n%s\n", host, dir.Data(host), link)
	})
}

// addWiki adds the wiki with the settings s to the farm in dir. If that founds a wiki, it returns the link that creates
// the first admin. A wiki that joins a mesh, or gets back its earlier data, may have admins already.
func addWiki(ctx context.Context, dir farm.Dir, s farm.Settings) (link string, err error) {
	if s.Join != "" {
		return "", dir.Add(s, nil)
	}
	err = dir.Add(s, func(data string) (err error) {
		cfg := wikiSettings(farm.Job{Settings: s, Data: data}).Config
		link, err = node.Found(ctx, cfg, "http://"+net.JoinHostPort(s.Host, defaultPort))
		return err
	})
	return link, err
}

func (a app) farmRemove() *cobra.Command {
	c := &cobra.Command{Use: "rm HOST", Short: "Stop hosting a wiki, and keep its data", Args: cobra.ExactArgs(1)}
	purge := c.Flags().Bool("purge", false, "delete its data too")
	return a.onFarm(c, func(dir farm.Dir, host string) error {
		if err := dir.Remove(c.Context(), host, *purge); err != nil {
			return err
		}
		if *purge {
			return a.Print(nil, "removed %s and its data\n", host)
		}
		return a.Print(nil, "removed %s; its data stays in %s\n", host, dir.Data(host))
	})
}

func (a app) farmList() *cobra.Command {
	c := &cobra.Command{Use: "ls", Short: "List the wikis", Args: cobra.NoArgs}
	c.Flags().BoolVar(&a.JSON, "json", false, "print JSON")
	return a.onFarm(c, func(dir farm.Dir, _ string) error {
		all, err := dir.List()
		if err != nil {
			return err
		}
		if a.JSON {
			return a.PrintJSON(all)
		}
		w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
		fmt.Fprintln(w, "HOST\tSTATE\tOWNER\tSIZE\tQUOTA")
		for _, l := range all {
			state := map[bool]string{true: "running", false: "stopped"}[l.Running]
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n",
				l.Host, state, words.OrDash(l.Owner), words.Size(uint64(l.Bytes)), words.Size(uint64(l.Quota)))
		}
		return w.Flush()
	})
}

package servecmd

import (
	"errors"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/lab"
	"github.com/erwik/erwik/node"
	"github.com/erwik/erwik/services/runtime"
)

func (a app) labCommand() *cobra.Command {
	var o lab.Options
	logLevel := ""
	c := &cobra.Command{
		Use: "lab", Short: "Run a mesh of nodes in one process and watch edits travel",
		Long: `Start a mesh of nodes in one process, and save pages on e1. The lab prints the nodes
as they join, the routing table of e1, and each notice and pull of the first save. From
the third save on, it prints only a way that has changed.

--throttle slows down a link, or a line that all links between two groups of nodes
share. --delay adds a round trip, half of it in each direction, and leaves the speed as
it is. The lab needs no root, and leaves no files.

With --keep, the nodes run until Ctrl-C. Control them from another terminal:
erwik lab cut e1-e3, mend e1-e3, kill e2, start e2, list.`,
		Args: cli.OnlyCommands,
		RunE: func(c *cobra.Command, _ []string) error {
			if !c.Flags().Changed("every") && len(o.Throttle) == 0 {
				o.Every = 200 * time.Millisecond
			}
			log, err := a.logger(&settings{logLevel: logLevel, logFormat: "text"})
			if err != nil {
				return err
			}
			ctx, stop := signal.NotifyContext(c.Context(), os.Interrupt, syscall.SIGTERM)
			defer stop()
			o.Out, o.Node = a.Stdout, node.Config{Version: a.Version, SearchDocuments: true, Logger: log, Fatal: exitOnDiskFailure(log)}
			o.Node.Runtime, o.Node.Capacity = []string{"wasm", "js"}, runtime.DefaultCapacity
			if err = lab.Run(ctx, &o); errors.As(err, new(lab.OptionError)) {
				return cli.Usage(err)
			}
			return err
		},
	}
	f := c.Flags()
	f.IntVar(&o.Nodes, "nodes", 3, "number of nodes")
	f.StringArrayVar(&o.Throttle, "throttle", nil, "speed of a link, such as e1-e3=2kbps, or of a line, such as e1,e2-e3=2kbps; repeatable")
	f.StringArrayVar(&o.Delay, "delay", nil, "round trip of a link, such as e1-e3=150ms, or between groups, such as e1,e2-e3=150ms; repeatable")
	f.StringArrayVar(&o.Sites, "mesh-site", nil, "nodes and the site that they state, such as e1,e2=town; repeatable")
	f.IntVar(&o.Saves, "saves", 15, "number of pages to save on e1")
	f.DurationVar(&o.Every, "every", time.Second, "time between saves; 200ms if no link is throttled")
	f.BoolVar(&o.Keep, "keep", false, "keep the nodes running until Ctrl-C")
	f.BoolVar(&o.JSON, "json", false, "print each save as one line of JSON")
	f.StringVar(&logLevel, "log-level", "error", "log level of the nodes: debug, info, warn or error")
	c.AddCommand(a.labControls()...)
	return c
}

// labControls returns the subcommands of "erwik lab" that control a running lab, a local mesh for experiments. They
// list, kill and restart its nodes, and cut and restore the links between them.
func (a app) labControls() []*cobra.Command {
	control := func(verb, arg, about string) *cobra.Command {
		c := &cobra.Command{
			Use: strings.TrimSpace(verb + " " + arg), Short: about, Args: cobra.NoArgs,
			RunE: func(c *cobra.Command, args []string) error {
				return lab.Ask(c.Context(), a.Stdout, verb, strings.Join(args, ""))
			},
		}
		if arg != "" {
			c.Args = cobra.ExactArgs(1)
		}
		return c
	}
	list := control("list", "", "List the nodes of the running lab")
	list.RunE = func(c *cobra.Command, _ []string) error {
		if a.JSON {
			return lab.Ask(c.Context(), a.Stdout, "list", "json")
		}
		return lab.Ask(c.Context(), a.Stdout, "list", "")
	}
	list.Flags().BoolVar(&a.JSON, "json", false, "print JSON")
	return []*cobra.Command{
		control("cut", "LINK", "Cut a link of the running lab"),
		control("mend", "LINK", "Mend a link that was cut"),
		control("kill", "NODE", "Kill a node, and show dead_neighbor and the new routes"),
		control("start", "NODE", "Start a node that was killed"),
		list,
	}
}

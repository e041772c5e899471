package meshcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/meshevents"
)

func (a app) networkEvents() *cobra.Command {
	format := ""
	c := a.AsClient(&cobra.Command{
		Use: "events", Short: "Print events as they arrive, until Ctrl-C", Args: cobra.NoArgs,
		Long: `Print events as they arrive, until Ctrl-C.

--format text names the nodes. Below a commit, it lists the notices that this node has
sent and received, each with its exclusion list: the nodes that its receiver need not
notify.`,
		RunE: func(c *cobra.Command, _ []string) error { return a.printEvents(c.Context(), format) },
	})
	c.Flags().StringVar(&format, "format", "", "output format: json, erlang or text")
	return c
}

// printEvents prints the events of the node until their stream ends. The node itself knows only JSON and Erlang.
func (a app) printEvents(ctx context.Context, format string) error {
	asText := format == "text"
	if asText {
		format = ""
	}
	stream, err := meshevents.Open(ctx, a.API(), format)
	if err != nil {
		return err
	}
	defer stream.Close()
	stream.Dropped = func(remark string) { fmt.Fprintln(a.Stderr, "erwik:", remark) }
	describer := &meshevents.Describer{Node: a.API()}
	for {
		event, err := stream.Next()
		if err != nil {
			return fmt.Errorf("events of %s: %w", a.Node, err)
		}
		if asText {
			event = strings.Join(describer.Describe(ctx, event), "\n")
		}
		fmt.Fprintln(a.Stdout, event)
	}
}

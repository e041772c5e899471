package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cmd/erwik/internal/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

func (a *app) tokenCommand() *cobra.Command {
	var ttl time.Duration
	var uses int
	c := a.clientOf(credential.Visitor, &cobra.Command{
		Use: "token", Short: "Create a token that lets another node join", Args: cobra.NoArgs,
		Long: `Create a token that lets another node join this one.

The token is written into the data directory of the node, so run this on its machine. Name
the node by --data or --node.`,
		RunE: func(c *cobra.Command, _ []string) error {
			if ttl <= 0 {
				return wrongUsage(fmt.Errorf("--ttl %s: want more than 0", ttl))
			}
			if uses < 1 {
				return wrongUsage(fmt.Errorf("--uses %d: want 1 or more", uses))
			}
			data, id, err := a.ownerOfToken(c, dataOf(c))
			if err != nil {
				return err
			}
			token, err := cluster.IssueToken(data, id, ttl, uses, time.Now())
			if err != nil {
				return err
			}
			if a.json {
				return a.printJSON(tokenOutput{Token: token.String(), Node: id, Uses: uses, Expires: time.Now().Add(ttl).UTC().Format(time.RFC3339)})
			}
			address, warning := joinAddress(data)
			fmt.Fprintln(a.stdout, token)
			fmt.Fprintf(a.stderr, "The token is valid for %s, for %s. On the new machine, save it in a file and run:\n  erwik serve --join %s --token-file FILE\n%s", ttl, words.Count(uses, "node"), address, warning)
			return nil
		},
	})
	c.AddCommand(&cobra.Command{
		Use: "secret", Short: "Print a random secret that all nodes of a mesh can share", Args: cobra.NoArgs,
		Long: `Print a random secret. Give it to each node by --secret-file or ERWIK_SECRET. Then nodes
can join one another without tokens.`,
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprintln(a.stdout, cluster.NewSecret())
			return err
		},
	})
	delete(c.Annotations, orderAnnotation) // what counts is the right to write to the data directory
	c.Flags().DurationVar(&ttl, "ttl", 24*time.Hour, "validity of the token")
	c.Flags().IntVar(&uses, "uses", 1, "number of nodes that can join with it")
	return c
}

// ownerOfToken returns the data directory and the id of the node that a token is for. Without
// --data, the node of --node names its directory.
func (a *app) ownerOfToken(c *cobra.Command, data string) (dir string, id storage.NodeID, err error) {
	var s api.Status
	isNamed := c.Flags().Changed("node") || a.getenv("ERWIK_NODE") != "" && a.getenv("ERWIK_DATA") == ""
	if isNamed && !c.Flags().Changed("data") {
		if s, _, err = apiclient.Get[api.Status](c.Context(), a.api(), "status", nil); err != nil {
			return "", id, err
		}
		if s.Data == "" {
			return "", id, fmt.Errorf("create token: %s is on another machine\n  Run this there, with --data DIR", a.node)
		}
		data = words.Unquote(s.Data)
	}
	if id, err = storage.ReadNodeID(data); err != nil {
		return "", id, fmt.Errorf("%w\n  Start the node once, or name its data directory with --data", err)
	}
	if s.Data != "" && s.Node != id {
		return "", id, fmt.Errorf("create token: %s is not the data directory of %s\n  The node may run in a container. Run this there, with --data DIR", data, a.node)
	}
	return data, id, nil
}

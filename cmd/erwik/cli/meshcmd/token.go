package meshcmd

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
)

func (a app) tokenCommand() *cobra.Command {
	var ttl time.Duration
	var uses int
	c := a.AsClientOf(credential.Visitor, &cobra.Command{
		Use: "token", Short: "Create a token that lets another node join", Args: cobra.NoArgs,
		Long: `Create a token that lets another node join this one.

The token is written into the data directory of the node, so run this on its machine. Name
the node by --data or --node.`,
		RunE: func(c *cobra.Command, _ []string) error {
			if ttl <= 0 {
				return cli.Usage(fmt.Errorf("--ttl %s: want more than 0", ttl))
			}
			if uses < 1 {
				return cli.Usage(fmt.Errorf("--uses %d: want 1 or more", uses))
			}
			data, id, err := a.ownerOfToken(c, cli.DataOf(c))
			if err != nil {
				return err
			}
			token, err := cluster.IssueToken(data, id, ttl, uses, time.Now())
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(tokenOutput{Token: token.String(), Node: id, Uses: uses, Expires: time.Now().Add(ttl).UTC().Format(time.RFC3339)})
			}
			address, warning := joinAddress(data)
			flags := "--join " + address + " --token-file FILE"
			if a.isOpen(c.Context(), data, id) {
				flags += " --open"
				warning += "This node runs with --open, which holds only for itself. One open node opens the pages of all.\n"
			}
			fmt.Fprintln(a.Stdout, token)
			fmt.Fprintf(a.Stderr, "The token is valid for %s, for %s. On the new machine, save it in a file and run:\n  erwik serve %s\n%s", ttl, words.Count(uses, "node"), flags, warning)
			return nil
		},
	})
	c.AddCommand(&cobra.Command{
		Use: "secret", Short: "Print a random secret that all nodes of a mesh can share", Args: cobra.NoArgs,
		Long: `Print a random secret. Give it to each node by --secret-file or ERWIK_SECRET. Then nodes
can join one another without tokens.`,
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprintln(a.Stdout, cluster.NewSecret())
			return err
		},
	})
	delete(c.Annotations, cli.OrderAnnotation) // what counts is the right to write to the data directory
	c.Flags().DurationVar(&ttl, "ttl", 24*time.Hour, "validity of the token")
	c.Flags().IntVar(&uses, "uses", 1, "number of nodes that can join with it")
	return c
}

// ownerOfToken returns the data directory and the ID of the node for which "erwik token" creates a join token. Normally
// the directory is the data argument. If the user has given only a URL, that node is asked for its directory. The ID
// stored there must then match the node's, because a node in a container may report a path that is another directory on
// the host.
func (a app) ownerOfToken(c *cobra.Command, data string) (dir string, id storage.NodeID, err error) {
	var s api.Status
	isNamed := c.Flags().Changed("node") || a.Getenv("ERWIK_NODE") != "" && a.Getenv("ERWIK_DATA") == ""
	if isNamed && !c.Flags().Changed("data") {
		if s, _, err = apiclient.Get[api.Status](c.Context(), a.API(), "status", nil); err != nil {
			return "", id, err
		}
		if s.Data == "" {
			return "", id, fmt.Errorf("create token: %s is on another machine\n  Run this there, with --data DIR", a.Node)
		}
		data = words.Unquote(s.Data)
	}
	if id, err = storage.ReadNodeID(data); err != nil {
		return "", id, fmt.Errorf("%w\n  Start the node once, or name its data directory with --data", err)
	}
	if s.Data != "" && s.Node != id {
		return "", id, fmt.Errorf("create token: %s is not the data directory of %s\n  The node may run in a container. Run this there, with --data DIR", data, a.Node)
	}
	return data, id, nil
}

// statusTime is how long "erwik token" waits for the node, which need not run.
const statusTime = 2 * time.Second

// isOpen reports whether the node with the ID id and the data directory dir says that it admits everybody because of
// --open. Without an answer it reports false, so that the advice opens no node by a guess.
func (a app) isOpen(ctx context.Context, dir string, id storage.NodeID) bool {
	a.UseNodeOf(dir)
	ctx, cancel := context.WithTimeout(ctx, statusTime)
	defer cancel()
	s, _, err := apiclient.Get[api.Status](ctx, &apiclient.Client{URL: a.Node}, "status", nil)
	return err == nil && s.Node == id && s.Open
}

// joinAddress returns the HOST:PORT that a new node should pass to --join, to reach the node with the data directory
// dir. A part that is unknown is a placeholder. If the address works only on this machine, warning says which flags the
// node needs.
func joinAddress(dir string) (address, warning string) {
	host, port, ok := datadir.AdvertisedAddress(dir)
	switch {
	case !ok:
		return "HOST:PORT", ""
	case host == "":
		host = cmp.Or(cli.MachineAddress(), "THIS-MACHINE")
	case isLocal(host):
		ownHost, ownPort, _ := datadir.NearestAddress(dir)
		flags := "--listen :" + ownPort
		if ownHost != host || ownPort != port {
			flags += " and an --advertise address that they can reach"
		}
		warning = fmt.Sprintf("Other machines cannot reach %s. If the new node runs on another machine, first start this one with %s.\n", host, flags)
	}
	return net.JoinHostPort(host, port), warning
}

// isLocal reports whether host is "localhost" or a loopback address, which other machines cannot reach.
func isLocal(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// tokenOutput is what "erwik token --json" prints.
type tokenOutput struct {
	Expires string         `json:"expires"`
	Node    storage.NodeID `json:"node"`
	Token   string         `json:"token"`
	Uses    int            `json:"uses"`
}

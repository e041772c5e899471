package cli

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/addressfile"
	"github.com/erwik/erwik/internal/apiclient"
)

// findNode makes a command with --data, but without --node, ask the node of that data
// directory.
func (env *Env) findNode(c *cobra.Command) {
	data := c.Flags().Lookup("data")
	if data == nil || !data.Changed || c.Flags().Lookup("node") == nil || env.NodeIsNamed(c) {
		return
	}
	env.UseNodeOf(data.Value.String())
}

// UseNodeOf makes the command ask the node of a data directory, if that has noted its address.
func (env *Env) UseNodeOf(data string) {
	if host, port, ok := addressfile.Nearest(data); ok {
		env.Node = "http://" + net.JoinHostPort(cmp.Or(host, "127.0.0.1"), port)
	}
}

// warnOfLag says once that a node is catching up, if that concerns what was read at a path of the API.
func (env *Env) warnOfLag(path string) {
	resource, _, _ := strings.Cut(strings.TrimPrefix(path, apiclient.Prefix), "/")
	switch resource {
	case "search", "pages", "files", "history", "blame", "conflicts", "merges", "proposals":
		env.lagWarning.Do(func() {
			fmt.Fprintln(env.Stderr, "warning: the node is catching up, so this may be incomplete or old; try again later")
		})
	}
}

// PagePath escapes a page name for a URL.
func PagePath(name string) string {
	segments := strings.Split(name, "/")
	for i, s := range segments {
		segments[i] = url.PathEscape(s)
	}
	return strings.Join(segments, "/")
}

func FilePath(name string) string { return "/-/files/" + PagePath(name) }

// AnswerTime bounds the wait of status and doctor, so that scripts notice a hanging
// node.
const AnswerTime = 20 * time.Second

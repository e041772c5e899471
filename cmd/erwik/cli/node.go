package cli

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/storage/datadir"
)

// findNode points the command c at the node of its data directory, if --data is typed and neither --node nor ERWIK_NODE
// is given. So --data alone is enough for a node that listens on another port than 8000.
func (env *Env) findNode(c *cobra.Command) {
	data := c.Flags().Lookup("data")
	if data == nil || !data.Changed || c.Flags().Lookup("node") == nil || env.NodeIsNamed(c) {
		return
	}
	env.UseNodeOf(data.Value.String())
}

// UseNodeOf points env.Node at the node that owns the given data directory, using the address that the node recorded
// there when it started. If there is no readable address, env.Node is left unchanged.
func (env *Env) UseNodeOf(data string) {
	if host, port, ok := datadir.NearestAddress(data); ok {
		env.Node = "http://" + net.JoinHostPort(cmp.Or(host, "127.0.0.1"), port)
		env.foundNode = env.Node
	}
}

// warnOfLag is called when the node has answered the API path while it is still catching up. If path reads pages or
// files, the user is warned that the result may be incomplete, once for all requests of the command.
func (env *Env) warnOfLag(path string) {
	resource, _, _ := strings.Cut(strings.TrimPrefix(path, apiclient.Prefix), "/")
	switch resource {
	case "search", "pages", "files", "history", "blame", "conflicts", "merges", "proposals":
		env.lagWarning.Do(func() {
			fmt.Fprintln(env.Stderr, "warning: the node is catching up, so this may be incomplete or old; try again later")
		})
	}
}

// PagePath escapes the page name for the path of a URL, and keeps its slashes: "Notes/a b" becomes "Notes/a%20b".
func PagePath(name string) string {
	segments := strings.Split(name, "/")
	for i, s := range segments {
		segments[i] = url.PathEscape(s)
	}
	return strings.Join(segments, "/")
}

// FilePath returns the escaped URL path at which a node serves the named attachment, such as /-/files/Notes/a%20b.png.
func FilePath(name string) string { return "/-/files/" + PagePath(name) }

// AnswerTime is how long status, doctor and login wait for a response, so that a script notices a node that hangs.
const AnswerTime = 20 * time.Second

// MachineAddress returns an IPv4 address at which other machines may reach this one, preferring the interface of the
// default route. It is empty if there is none.
func MachineAddress() string {
	all, err := net.InterfaceAddrs()
	if err != nil {
		return ""
	}
	if conn, err := net.Dial("udp", "192.0.2.1:9"); err == nil { // sends nothing, and names the interface that leads outside
		all = append([]net.Addr{&net.IPNet{IP: conn.LocalAddr().(*net.UDPAddr).IP}}, all...)
		_ = conn.Close() // it has no data
	}
	for _, a := range all {
		if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil && n.IP.IsGlobalUnicast() {
			return n.IP.String()
		}
	}
	return ""
}

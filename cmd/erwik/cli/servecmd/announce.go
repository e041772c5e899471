package servecmd

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/node"
	"github.com/erwik/erwik/node/doctor"
)

// copyLineEvery is how often a terminal is shown the progress of a node that copies the wiki from its neighbors.
const copyLineEvery = 2 * time.Second

// showCopies keeps one line of the terminal up to date while the node n copies the wiki from its neighbors. If joins is
// set, it also says once through whom the node has joined. showCopies returns when ctx ends.
func (a app) showCopies(ctx context.Context, n *node.Node, joins bool) {
	const clearLine = "\r\x1b[K"
	show := func(line, end string) {
		fmt.Fprint(cli.Verbatim(a.Stdout), clearLine, strings.Map(cli.Visible, line), end)
	}
	shown := false
	for task.Sleep(ctx, copyLineEvery) {
		c := n.Member().Copying()
		joined := ""
		if joins && c == nil {
			joined = joinedLine(n)
		}
		switch {
		case c != nil:
			show(cli.CopyLine(c), "\r") // a log line overwrites it
		case joined != "":
			show(joined, "\n")
			joins = false
		case shown:
			show("the copy is complete", "\n")
		}
		shown = c != nil
	}
}

// joinedLine says through whom the node n has joined, and what it has. It returns "" until the node has caught up with
// its neighbors, and for a node that nobody has admitted.
func joinedLine(n *node.Node) string {
	sponsor := n.Store().Sponsor(n.Store().Node())
	if sponsor.IsZero() || !n.Member().CaughtUp() {
		return ""
	}
	name := sponsor.Short()
	for _, other := range n.Member().Topology().Nodes() {
		if other.ID == sponsor.String() {
			name = other.Name
		}
	}
	stats := n.Store().Stats()
	line := fmt.Sprintf("Joined:      through %s, with a copy of %s and %s", name, words.Count(stats.Pages, "page"), words.Count(stats.Files, "file"))
	if stats.Incomplete > 0 {
		line += "; the content of some files is still missing"
	}
	return line
}

// logLacks writes to log which optional parts this binary was built without, such as the visual editor, and how to get
// them.
func logLacks(ctx context.Context, log *slog.Logger) {
	if !log.Enabled(ctx, slog.LevelInfo) { // the wikis of a farm start often, and need not look
		return
	}
	for _, lack := range doctor.BinaryFindings() {
		log.Info(lack.Text, "do", lack.Do)
	}
}

// servesOthers reports whether people at other machines are meant to reach the node: because listener is no loopback
// address, or because the settings s name a proxy, a public URL or single sign-on. Only then does a wiki that anybody
// can edit deserve a warning.
func servesOthers(s *settings, listener net.Addr) bool {
	if tcp, ok := listener.(*net.TCPAddr); ok && !tcp.IP.IsLoopback() {
		return true
	}
	return len(s.Proxies) > 0 || len(s.URLs) > 0 || s.Accounts.OIDC.Issuer != ""
}

// summary returns the lines that a terminal shows when the node with the settings s has started at address: its URL,
// its data directory, who can edit, and how to add a node. open says that anybody may edit.
func summary(s *settings, address string, open bool) string {
	editors := "everybody who reaches it; to require a token, add --edit-token-file FILE"
	if s.EditToken != "" {
		editors = "people with the edit token"
	} else if !open {
		editors = "as the rules say: erwik access ls"
	}
	return fmt.Sprintf("Your wiki:   http://%s\nData:        %s\nCan edit:    %s\nAdd a node:  erwik token --data %s\n",
		address, s.Data, editors, words.Quote(s.Data))
}

// offerSetup prints the link that creates the first admin, if the wiki of n needs one. The link works only until the
// node stops. Unless onTerminal is set, it goes to log, because scripts parse standard output. No link is offered under
// "erwik farm", which hosts many wikis with one shared log.
func (a app) offerSetup(n *node.Node, s *settings, log *slog.Logger, onTerminal bool) {
	if s.logHost != "" {
		return
	}
	link, err := n.SetupLink("http://"+browserAddress(n.Addr()), !onTerminal)
	switch {
	case err != nil:
		log.Warn("make the link for the first admin", "err", err)
	case link == "":
	case onTerminal:
		fmt.Fprintf(a.Stdout, "\nTo become the admin, close the wiki and invite people, open this link within a day:\n%s\n", link)
	default:
		log.Info("to become the admin, close the wiki and invite people, open this link within a day", "link", link)
	}
}

// announce waits until n is ready, and then prints the line "ready node=…", for which scripts wait. The [sync.Once]
// keeps a restart within this process from printing the line again. announce gives up when stop is closed.
func (a app) announce(n *node.Node, stop <-chan struct{}, once *sync.Once) {
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	for {
		if ready, _ := n.Ready(); ready {
			once.Do(func() {
				fmt.Fprintf(a.Stdout, "ready node=%s name=%s digest=%s\n", n.Store().Node(), n.Store().Name(), n.Store().Stats().Digest)
			})
			return
		}
		select {
		case <-poll.C:
		case <-stop:
			return
		}
	}
}

// browserAddress returns the listening address addr as a HOST:PORT that a browser on this machine can open: a wildcard
// such as [::] becomes 127.0.0.1.
func browserAddress(addr net.Addr) string {
	host, port, err := net.SplitHostPort(addr.String())
	if err != nil {
		return addr.String()
	}
	if ip := net.ParseIP(host); ip == nil || ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

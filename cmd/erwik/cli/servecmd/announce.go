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
	"github.com/erwik/erwik/internal/route"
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

// admitted says whom a node with the settings s lets in. lacksRule is whether "/" has no access rule.
func admitted(s *settings, lacksRule bool) string {
	switch {
	case !lacksRule:
		return "whom the rules admit: erwik access ls"
	case s.Open && s.EditToken != "":
		return "everybody who reaches it (--open); editing needs the edit token"
	case s.Open:
		return "everybody who reaches it (--open)"
	case s.EditToken != "":
		return "this machine, users, and people with the edit token; to admit everybody, add --open"
	}
	return "this machine, and users; to admit everybody, add --open"
}

// summary returns the lines that a terminal shows when the node with the settings s has started at address: its URL,
// its data directory, whom it admits, and how to add a node.
func summary(s *settings, address string, lacksRule bool) string {
	return fmt.Sprintf("Your wiki:   http://%s\nData:        %s\nOpen to:     %s\nAdd a node:  erwik token --data %s\n",
		address, s.Data, admitted(s, lacksRule), words.Quote(s.Data))
}

// offerSetup prints the link that creates the first admin, if the wiki of n needs one. The link works only until the
// node stops. Unless onTerminal is set, it goes to log, because scripts parse standard output. No link is offered under
// "erwik farm", which hosts many wikis with one shared log.
func (a app) offerSetup(n *node.Node, s *settings, log *slog.Logger, onTerminal bool) {
	if s.logHost != "" {
		return
	}
	link, err := n.SetupLink("http://"+browserAddress(n.Addr()), !onTerminal)
	if err != nil {
		log.Warn("make the link for the first admin", "err", err)
	}
	if link == "" {
		return
	}
	remote := ""
	if len(s.URLs) == 0 {
		remote = outsideAddress(n.Addr(), cli.MachineAddress()).Better(link)
	}
	const offer = "to become the admin and invite people, open this link within a day"
	switch {
	case onTerminal && remote != "":
		fmt.Fprintf(a.Stdout, "\nTo become the admin and invite people, open this link within a day:\n%s\nFrom another machine:\n%s\n", link, remote)
	case onTerminal:
		fmt.Fprintf(a.Stdout, "\nTo become the admin and invite people, open this link within a day:\n%s\n", link)
	case remote != "":
		log.Info(offer, "from_another_machine", remote, "link", link)
	default:
		log.Info(offer, "link", link)
	}
}

// outsideAddress returns where other machines reach a node that listens on all addresses of the machine with the IP
// address machine. It is empty for any other listener, or without that address.
func outsideAddress(listener net.Addr, machine string) route.Outside {
	host, port, err := net.SplitHostPort(listener.String())
	if err != nil || machine == "" || !net.ParseIP(host).IsUnspecified() {
		return ""
	}
	return route.Outside(net.JoinHostPort(machine, port))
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

package lab

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/node"
	"github.com/erwik/erwik/storage"
)

// lab is a mesh of nodes in this process. Its wires can be slowed down and cut.
type lab struct {
	dir    string
	shared node.Config
	secret string
	names  []string // e1, e2, …
	lines  []*line
	sites  map[string]string // by node, as stated

	mu    sync.Mutex
	wires map[string]*wire    // key: "e1-e2", the smaller number first
	nodes map[string]*labNode // running nodes
	home  map[string]string   // name → address, which stays the same after a restart
}

type labNode struct{ *node.Node }

const maxLabNodes = 32

// newLab creates the wires, and starts no node.
func newLab(dir string, count int, shared node.Config) *lab {
	l := &lab{dir: dir, shared: shared, secret: cluster.NewSecret(), wires: make(map[string]*wire), nodes: make(map[string]*labNode), home: make(map[string]string)}
	l.sites = map[string]string{}
	for i := range count {
		l.names = append(l.names, fmt.Sprintf("e%d", i+1))
		for j := range i {
			l.wires[l.names[j]+"-"+l.names[i]] = newWire()
		}
	}
	return l
}

// wire returns the wire between two nodes, such as "e1-e3".
func (l *lab) wire(link string) (*wire, error) {
	a, b, _ := strings.Cut(link, "-")
	if w := l.wires[a+"-"+b]; w != nil {
		return w, nil
	}
	if w := l.wires[b+"-"+a]; w != nil {
		return w, nil
	}
	return nil, OptionError{fmt.Errorf("link %q: unknown; the nodes are %s, and a link is written %s-%s", link, strings.Join(l.names, ", "), l.names[0], l.names[len(l.names)-1])}
}

// dialer returns the dial function of a node.
func (l *lab) dialer(self string) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		l.mu.Lock()
		to := ""
		for name, home := range l.home {
			if home == address {
				to = name
			}
		}
		l.mu.Unlock()
		w, err := l.wire(self + "-" + to)
		if err != nil {
			return nil, fmt.Errorf("node %s: not in this lab", address)
		}
		return w.dial(ctx, endOf(self, to), address)
	}
}

// start starts a node. Each node but the first joins an earlier one.
func (l *lab) start(name string) error {
	i := slices.Index(l.names, name)
	if i < 0 {
		return OptionError{fmt.Errorf("node %q: unknown; the nodes are %s", name, strings.Join(l.names, ", "))}
	}
	l.mu.Lock()
	running, home := l.nodes[name] != nil, l.home[name]
	s := l.shared
	s.Listen, s.Data, s.Name, s.Site = home, filepath.Join(l.dir, name), name, "lab: "+name
	s.MeshSite = l.sites[name]
	s.Secret, s.Drain, s.Dial, s.Logger = l.secret, time.Millisecond, l.dialer(name), s.Logger.With("node", name)
	if home == "" {
		s.Listen = "127.0.0.1:0"
	}
	if i > 0 {
		s.Join = []string{l.home[l.sponsor(i)]}
	}
	l.mu.Unlock()
	if running {
		return fmt.Errorf("start %s: already running", name)
	}
	n, err := node.Start(s)
	if err != nil {
		return fmt.Errorf("start %s: %w", name, err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.nodes[name], l.home[name] = &labNode{n}, n.Addr().String()
	return nil
}

// kill stops a node. It cuts the wires first, so that the other nodes get no message.
func (l *lab) kill(name string) error {
	l.mu.Lock()
	n := l.nodes[name]
	delete(l.nodes, name)
	l.mu.Unlock()
	if n == nil {
		return fmt.Errorf("kill %s: not running", name)
	}
	var mend []*wire
	for link, w := range l.wires {
		a, b, _ := strings.Cut(link, "-")
		if (a == name || b == name) && !w.isCut() {
			w.setCut(true)
			mend = append(mend, w)
		}
	}
	err := n.Close()
	for _, w := range mend {
		w.setCut(false)
	}
	return err
}

func (w *wire) isCut() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.cut
}

func (l *lab) get(name string) *labNode {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.nodes[name]
}

// close stops all nodes, and deletes their data.
func (l *lab) close() error {
	var err error
	for _, name := range l.names {
		if l.get(name) != nil {
			err = errors.Join(err, l.kill(name))
		}
	}
	return errors.Join(err, os.RemoveAll(l.dir))
}

// story returns how a commit has reached the node. A node that was killed is nil.
func (n *labNode) story(h storage.Hash) (s api.Story, found bool) {
	if n == nil {
		return s, false
	}
	s, found = n.Member().Topology().Story(h)
	return s, found && len(s.Hops) > 0
}

// quietTime is longer than a node waits before it answers, or sends what it has gathered.
const quietTime = 300 * time.Millisecond

// isQuiet reports whether all throttled links are idle.
func (l *lab) isQuiet() bool {
	for _, w := range l.wires {
		if !w.idleFor(quietTime) {
			return false
		}
	}
	return true
}

// allHave reports whether all running nodes have a commit.
func (l *lab) allHave(h storage.Hash) bool {
	return !slices.ContainsFunc(l.running(), func(name string) bool {
		_, found := l.get(name).story(h)
		return !found
	})
}

// allNoticesArrived reports whether the first node has no notice left to send, and those of a commit have arrived.
func (l *lab) allNoticesArrived(h storage.Hash) bool {
	origin := l.get(l.names[0])
	if origin == nil {
		return true
	}
	if slices.ContainsFunc(origin.Member().Topology().Pending(), func(p api.Pending) bool { return strings.HasPrefix(p.What, "notice of ") }) {
		return false
	}
	story, _ := origin.story(h)
	for _, sent := range story.Notices {
		theirs, found := l.get(sent.To).story(h)
		if found && !slices.ContainsFunc(theirs.Notices, func(n api.CommitNotice) bool { return n.From == sent.From }) {
			return false
		}
	}
	return true
}

// missing names a node or link that is not up yet. It returns "" if all are up.
func (l *lab) missing() (missing string) {
	for _, name := range l.names {
		n := l.get(name)
		if n == nil {
			continue
		}
		alive := 0
		for _, p := range n.Member().Topology().Nodes() {
			if p.State == "alive" || p.State == "self" {
				alive++
			}
		}
		if alive < len(l.running()) {
			return fmt.Sprintf("%s sees %d of %d nodes", name, alive, len(l.running()))
		}
		if missing := l.missingLink(n.Member().Topology().Links()); missing != "" {
			return name + " does not know yet: " + missing
		}
	}
	return ""
}

// missingLink names a link that is not in the rows of a node, or returns "". No certain link
// has to cross a line.
func (l *lab) missingLink(rows []api.Link) string {
	for link, w := range l.wires {
		a, b, _ := strings.Cut(link, "-")
		if w.isCut() || l.apart(a, b) || l.get(a) == nil || l.get(b) == nil {
			continue
		}
		up := 0
		for _, r := range rows {
			if r.From == a && r.To == b || r.From == b && r.To == a {
				up++
			}
		}
		if up < 2 {
			return "link " + link + " is not up at both ends"
		}
	}
	return ""
}

// address returns the address of a node.
func (l *lab) address(name string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.home[name]
}

func (l *lab) running() (names []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, name := range l.names {
		if l.nodes[name] != nil {
			names = append(names, name)
		}
	}
	return names
}

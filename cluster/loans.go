package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/internal/pull"
	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	// maxLenderCost is the cost of a link from which on no page is read through it. The handshake alone
	// would outlast the reader's patience, and take the line from the copy.
	maxLenderCost = 500 * time.Millisecond
	// maxLoans bounds the pages that are read through neighbors at the same time.
	maxLoans = 4
	// maxCleared bounds the heads of which a node remembers that it has their access rules.
	maxCleared = 1024
)

// lenderPause is how long a neighbor is left alone after it was too slow.
var lenderPause = task.Backoff{First: 5 * time.Second, Max: 5 * time.Minute}

var errRulesMissing = errors.New("cluster: the neighbor has access rules that have not arrived here")

// loans holds what a copying node needs to read pages through its neighbors.
type loans struct {
	slots   chan struct{} // bounds the running requests
	dialing chan struct{} // held while a connection is opened

	mu      sync.Mutex
	lenders map[storage.NodeID]lender
	cleared map[storage.Hash]bool
}

// lender is the state of one neighbor.
type lender struct {
	conn     *pullconn.Conn // apart from that for pulls, so that no answer waits behind the copy
	failures int
	resume   time.Time
	greeting json.RawMessage // its last one, if that named rules that were missing here
}

func (l *loans) init() {
	l.slots, l.dialing = make(chan struct{}, maxLoans), make(chan struct{}, 1)
	l.lenders, l.cleared = make(map[storage.NodeID]lender), make(map[storage.Hash]bool)
}

func (l *loans) get(peer storage.NodeID) lender {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lenders[peer]
}

func (l *loans) update(peer storage.NodeID, change func(*lender)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	state := l.lenders[peer]
	change(&state)
	l.lenders[peer] = state
}

// pause leaves a neighbor alone, and stops the answers that are still on their way.
func (l *loans) pause(peer storage.NodeID) {
	l.update(peer, func(state *lender) {
		if time.Now().Before(state.resume) {
			return
		}
		state.failures++
		state.resume = time.Now().Add(lenderPause.After(state.failures))
		if state.conn != nil {
			state.conn.Close(pull.ErrSilent)
		}
	})
}

// hangUp closes all connections, and forgets everything.
func (l *loans) hangUp() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, state := range l.lenders {
		if state.conn != nil {
			state.conn.Close(nil)
		}
	}
	clear(l.lenders)
	clear(l.cleared)
}

// Lenders returns the neighbors that hold every commit that is missing here, and are quick enough for a
// waiting person, the nearest first. It leaves out those whose access rules are known to be missing here.
func (n *Node) Lenders() (peers []storage.NodeID) {
	var whole []mesh.Health
	n.do(func(c *mesh.Core, _ mesh.Time) {
		lacking, copiers := c.Lacking(), c.Holding().Copiers
		for _, h := range c.Health() {
			hasAll := lacking > 0 && h.Leads >= lacking && !slices.Contains(copiers, h.ID)
			if hasAll && h.Link != "down" && c.PathTo(h.ID).LinkCost < maxLenderCost {
				whole = append(whole, h)
			}
		}
	})
	slices.SortStableFunc(whole, func(a, b mesh.Health) int { return cmp.Compare(a.RTT, b.RTT) })
	for _, h := range whole {
		state := n.loans.get(h.ID)
		if time.Now().After(state.resume) && n.holdsRules(state.greeting) {
			peers = append(peers, h.ID)
		}
	}
	return peers
}

// loanConn returns the connection for reading through peer, and opens it if necessary.
func (n *Node) loanConn(ctx context.Context, peer storage.NodeID) (*pullconn.Conn, error) {
	select {
	case n.loans.dialing <- struct{}{}:
		defer func() { <-n.loans.dialing }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if conn := n.loans.get(peer).conn; conn != nil && !conn.Closed() {
		return conn, nil
	}
	conn, err := n.dialPeer(ctx, peer, protoPull)
	if err != nil {
		return nil, err
	}
	n.loans.update(peer, func(state *lender) { state.conn = conn })
	n.spawn(func() { n.runPull(conn) })
	return conn, nil
}

func (n *Node) holdsRules(greeting json.RawMessage) bool {
	return len(greeting) == 0 || n.cfg.Greeter.HoldsRules(greeting)
}

// clearHeads makes sure that this node has every access rule that peer had when it sent these heads.
func (n *Node) clearHeads(ctx context.Context, peer storage.NodeID, heads []storage.Record) error {
	if n.loans.areCleared(heads) {
		return nil
	}
	greeting, err := n.askGreeting(ctx, peer)
	if err != nil {
		return err
	}
	if !n.holdsRules(greeting) {
		n.loans.update(peer, func(state *lender) { state.greeting = greeting })
		return errRulesMissing
	}
	n.loans.mu.Lock()
	defer n.loans.mu.Unlock()
	if len(n.loans.cleared)+len(heads) > maxCleared {
		clear(n.loans.cleared)
	}
	for _, head := range heads {
		n.loans.cleared[head.Hash] = true
	}
	return nil
}

func (l *loans) areCleared(heads []storage.Record) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !slices.ContainsFunc(heads, func(head storage.Record) bool { return !l.cleared[head.Hash] })
}

package cluster

import (
	"maps"
	"slices"
	"sync"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// state holds facts that are read without the core.
type state struct {
	mu        sync.Mutex
	addresses []string // own addresses, best first
	counters  map[string]uint64
}

func (s *state) init() {
	s.counters = make(map[string]uint64)
}

func (s *state) ownAddresses() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.addresses)
}

// Ready reports whether the node can be used. It is not ready during its first join;
// then the error has the reason.
func (n *Node) Ready() (bool, error) { return n.joiner.Ready() }

// Behind reports whether this node has learned of commits that are missing here, also if their holder is away
// by now. It is cheap, and lags by a moment.
func (n *Node) Behind() bool { return n.behind.Load() }

// CaughtUp reports whether a neighbor with the whole wiki has listed its logs, and no neighbor has commits that are
// missing here. It is also true if Config.Join names no other node.
func (n *Node) CaughtUp() bool {
	if n.joiner.Alone() {
		return true
	}
	n.coreMu.Lock()
	defer n.coreMu.Unlock()
	return n.core.Holding().Confirmed && n.core.Lacking() == 0
}

func (n *Node) count(reason string) { n.countN(reason, 1) }

func (n *Node) countN(reason string, times int) {
	n.state.mu.Lock()
	defer n.state.mu.Unlock()
	n.state.counters[reason] += uint64(times)
}

// Dropped returns how many inputs from outside were refused, by reason.
func (n *Node) Dropped() map[string]uint64 {
	n.state.mu.Lock()
	all := maps.Clone(n.state.counters)
	n.state.mu.Unlock()
	n.do(func(c *mesh.Core, _ mesh.Time) {
		for key, times := range c.Drops() {
			all["event_"+string(key.Reason)] += times
		}
	})
	return all
}

func sortHeads(heads []mesh.Head) {
	slices.SortFunc(heads, func(a, b mesh.Head) int { return storage.LogID.Compare(a.Log, b.Log) })
}

// input is a call of the core.
type input func(c *mesh.Core, now mesh.Time)

// maxInbox bounds the inputs that wait for the loop. When it is full, links and
// pulls wait.
const maxInbox = 16384

// inbox is the queue in front of the loop. It keeps the order, and drops nothing.
type inbox struct {
	mu     sync.Mutex
	free   sync.Cond // signals space in the queue
	queue  []input
	spare  []input
	wake   chan struct{}
	closed bool
}

func (b *inbox) init() {
	b.free.L = &b.mu
	b.wake = make(chan struct{}, 1)
}

// put adds an input, and waits while the queue is full. It returns false after close.
func (b *inbox) put(in input) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for len(b.queue) >= maxInbox && !b.closed {
		b.free.Wait()
	}
	return b.append(in)
}

// add adds an input without waiting.
func (b *inbox) add(in input) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.append(in)
}

func (b *inbox) append(in input) bool {
	if b.closed {
		return false
	}
	b.queue = append(b.queue, in)
	b.signal()
	return true
}

// signal wakes the loop.
func (b *inbox) signal() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// take removes and returns all inputs. The slice is valid until the next call.
func (b *inbox) take() []input {
	b.mu.Lock()
	defer b.mu.Unlock()
	clear(b.spare)
	b.queue, b.spare = b.spare[:0], b.queue
	b.free.Broadcast()
	return b.spare
}

func (b *inbox) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	b.free.Broadcast()
}

// put queues an input for the core.
func (n *Node) put(in input) bool { return n.inbox.put(in) }

// do calls the core immediately, after all queued inputs. An input must not call it.
func (n *Node) do(in input) {
	n.coreMu.Lock()
	defer n.coreMu.Unlock()
	n.applyInbox()
	in(n.core, n.now())
	n.act()
}

// applyInbox gives all queued inputs to the core. The caller holds coreMu.
func (n *Node) applyInbox() {
	for _, in := range n.inbox.take() {
		in(n.core, n.now())
	}
}

// Package receipt finds out which members have a change that this node has just made. A right that is taken away
// still works at all the others, so whoever takes it is told of them.
package receipt

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
)

// Stream names the protocol for nodes that no link reports on. One sends a [request] as a line of JSON. The other responds
// with true as soon as it has that commit, or with false after a while.
const Stream = "erwik-receipt"

const (
	patience   = 2 * time.Second
	pollEvery  = 10 * time.Millisecond
	maxRequest = 1 << 10 // bytes
	// askAfter is for how long a neighbor may be silent before it is asked.
	askAfter = 250 * time.Millisecond
)

type request struct {
	Log      storage.LogID `json:"log"`
	Sequence uint64        `json:"sequence"`
}

// Store is this node's disk.
type Store interface {
	Node() storage.NodeID
	OwnLog() storage.LogID
	Position(storage.LogID) storage.Position
}

// Mesh leads to the other members.
type Mesh interface {
	rpc.Members
	// IsNeighbor reports whether a link leads to a node, and IsNear whether a fast path does.
	IsNeighbor(node storage.NodeID) bool
	IsNear(node storage.NodeID) bool
	// Holds reports whether a neighbor has said that it holds a log up to a sequence.
	Holds(node storage.NodeID, log storage.LogID, sequence uint64) bool
}

// Collector asks for receipts, and gives them. It stores nothing.
type Collector struct {
	Store Store
	Mesh  Mesh
}

// Missing names the members that do not confirm within two seconds that they have all of this node's log.
func (c Collector) Missing(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	log := c.Store.OwnLog()
	wanted := request{log, c.Store.Position(log).Sequence}
	names := rpc.AskAll(c.Mesh.CountedMembers(), func(node storage.NodeID) string {
		if c.confirms(ctx, node, wanted) {
			return ""
		}
		return rpc.NameOf(c.Mesh, node)
	})
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

func (c Collector) confirms(ctx context.Context, node storage.NodeID, wanted request) bool {
	holds := func() bool { return c.Mesh.Holds(node, wanted.Log, wanted.Sequence) }
	switch {
	case node == c.Store.Node() || wanted.Sequence == 0 || holds():
		return true
	case c.Mesh.IsNeighbor(node):
		return c.awaitOrAsk(ctx, node, wanted, holds)
	}
	return c.ask(ctx, node, wanted)
}

// awaitOrAsk waits for the word of a neighbor, and also asks it. If a relay has brought it the change, it tells only
// the relay, and this node would learn of that with the next heartbeat.
func (c Collector) awaitOrAsk(ctx context.Context, node storage.NodeID, wanted request, holds func() bool) bool {
	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var confirmed atomic.Bool
	asking.Go(func() {
		if task.Sleep(ctx, askAfter) {
			confirmed.Store(c.ask(ctx, node, wanted))
		}
	})
	return await(ctx, func() bool { return confirmed.Load() || holds() })
}

func (c Collector) ask(ctx context.Context, node storage.NodeID, wanted request) bool {
	if !c.Mesh.IsNear(node) { // on a slow line, the question would delay the change
		return false
	}
	holds, err := rpc.Call[bool](ctx, c.Mesh, node, Stream, wanted, rpc.Limits{Time: patience, MaxLine: maxRequest})
	return err == nil && holds
}

// Serve responds to another node, and closes the stream. That node takes silence for no receipt.
func (c Collector) Serve(_ storage.NodeID, conn net.Conn) {
	_ = rpc.Handle(context.Background(), conn, rpc.Limits{Time: 2 * patience, MaxLine: maxRequest}, c.answer)
}

func (c Collector) answer(ctx context.Context, wanted request) (holds bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return await(ctx, func() bool { return c.Store.Position(wanted.Log).Sequence >= wanted.Sequence }), nil
}

// await reports whether a condition holds before ctx ends.
func await(ctx context.Context, holds func() bool) bool {
	for !holds() {
		if !task.Sleep(ctx, pollEvery) {
			return false
		}
	}
	return true
}

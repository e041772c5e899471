// Package receipt finds out which members have a change that this node has just made. A right that is taken away
// still works at all the others, so whoever takes it is told of them.
package receipt

import (
	"cmp"
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/task"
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
	CountedMembers() []storage.NodeID
	NameOf(node storage.NodeID) string
	OpenStream(ctx context.Context, node storage.NodeID, name string) (net.Conn, error)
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
	members := c.Mesh.CountedMembers()
	names := make([]string, len(members))
	var asking sync.WaitGroup
	for i, node := range members {
		asking.Go(func() {
			if !c.confirms(ctx, node, wanted) {
				names[i] = cmp.Or(c.Mesh.NameOf(node), node.Short())
			}
		})
	}
	asking.Wait()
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
	conn, err := c.Mesh.OpenStream(ctx, node, Stream)
	if err != nil {
		return false
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	holds, err := jsonline.Ask[bool](jsonline.NewLimited(conn, maxRequest), wanted, patience)
	return err == nil && holds
}

// Serve responds to another node, and closes the stream.
func (c Collector) Serve(_ storage.NodeID, conn net.Conn) {
	defer conn.Close()
	if conn.SetDeadline(time.Now().Add(2*patience)) != nil {
		return
	}
	lines := jsonline.NewLimited(conn, maxRequest)
	wanted, err := jsonline.Receive[request](lines)
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	holds := await(ctx, func() bool { return c.Store.Position(wanted.Log).Sequence >= wanted.Sequence })
	_ = jsonline.Send(lines, holds) // the asking node takes silence for no receipt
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

package pullconntest

import (
	"net"
	"sync"
	"testing"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// Node is a [pullconn.Node] without limits, whose connections are pipes in memory. They are closed when the test
// ends, which then waits for all goroutines.
type Node struct {
	running sync.WaitGroup

	mu     sync.Mutex
	counts map[string]int
}

// NewNode returns a node without connections. Open the stores that its goroutines use before it.
func NewNode(t *testing.T) *Node {
	n := &Node{counts: map[string]int{}}
	t.Cleanup(n.running.Wait)
	return n
}

// DialRaw returns a connection whose far end calls respond for each frame.
func (n *Node) DialRaw(t *testing.T, files bool, respond func(r Raw, id uint64)) *pullconn.Conn {
	near, far := net.Pipe()
	n.Spawn(func() { Raw{far}.Serve(respond) })
	return n.run(t, near, files, nil)
}

// DialServer returns a connection whose far end has these handlers.
func (n *Node) DialServer(t *testing.T, files bool, handlers map[byte]pullconn.Handler) *pullconn.Conn {
	near, far := net.Pipe()
	return n.Connect(t, near, far, files, handlers)
}

// Connect is DialServer for the ends of any pipe.
func (n *Node) Connect(t *testing.T, near, far net.Conn, files bool, handlers map[byte]pullconn.Handler) *pullconn.Conn {
	n.run(t, far, files, handlers)
	return n.run(t, near, files, nil)
}

func (n *Node) run(t *testing.T, pipe net.Conn, files bool, handlers map[byte]pullconn.Handler) *pullconn.Conn {
	conn := pullconn.New(pipe, pullconn.Config{Files: files, Node: n, Limiter: noLimits{}, Handlers: handlers})
	n.Spawn(conn.Run)
	t.Cleanup(func() { conn.Close(nil) })
	return conn
}

// Spawn implements pullconn.Node.
func (n *Node) Spawn(fn func()) { n.running.Go(fn) }

// Count implements pullconn.Node.
func (n *Node) Count(reason string, times int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.counts[reason] += times
}

// Counted returns how many inputs were refused for a reason.
func (n *Node) Counted(reason string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.counts[reason]
}

// Blame implements pullconn.Node.
func (*Node) Blame(storage.NodeID, mesh.Drop) {}

// Heard implements pullconn.Node.
func (*Node) Heard(storage.NodeID) {}

// Thin implements pullconn.Node.
func (*Node) Thin(storage.NodeID, int) bool { return false }

type noLimits struct{}

func (noLimits) Begin() bool               { return true }
func (noLimits) End()                      {}
func (noLimits) Wait(<-chan struct{}) bool { return false }

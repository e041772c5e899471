package files

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/internal/pullconn/pullconntest"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/storage"
)

// testNode has a fetcher, and the neighbors that a test gives it.
type testNode struct {
	*pullconntest.Node
	disk    *testDisk
	store   *storage.Store
	fetcher *Fetcher

	fileRoom func() int64
	copying  atomic.Bool
	short    atomic.Bool // as it was announced

	mu       sync.Mutex
	links    []routing.Source
	dials    map[storage.NodeID]func() *pullconn.Conn
	pulls    map[storage.NodeID]*pullconn.Conn
	failures []error
}

// testDisk reports no size until a test sets its free bytes. Writes do not change them.
type testDisk struct {
	vfs.FS
	free atomic.Uint64
}

func (d *testDisk) GetDiskUsage(dir string) (vfs.DiskUsage, error) {
	if d.free.Load() == 0 {
		return d.FS.GetDiskUsage(dir)
	}
	return vfs.DiskUsage{AvailBytes: d.free.Load(), TotalBytes: 1 << 40}, nil
}

// leave lets so many bytes be free above the reserve.
func (n *testNode) leave(bytes int64) {
	n.disk.free.Store(1)
	n.disk.free.Store(n.store.Disk().Reserve + uint64(bytes))
}

func newTestNode(t *testing.T) *testNode {
	disk := &testDisk{FS: vfs.NewMem()}
	n := &testNode{disk: disk, store: openStoreOn(t, disk, "victim"), dials: map[storage.NodeID]func() *pullconn.Conn{}, pulls: map[storage.NodeID]*pullconn.Conn{}}
	n.fileRoom = func() int64 { return diskspace.Unlimited }
	n.Node = pullconntest.NewNode(t)
	n.fetcher = NewFetcher(t.Context(), n.store, n, slog.New(failureLog{slog.DiscardHandler, n}))
	return n
}

func (n *testNode) start() { n.fetcher.Start(n.Spawn) }

// addNeighbor gives the link an ID, and returns that.
func (n *testNode) addNeighbor(link routing.Source, dial func() *pullconn.Conn) storage.NodeID {
	n.mu.Lock()
	link.Node = storage.NodeID{byte(len(n.links) + 1)}
	n.links = append(n.links, link)
	n.dials[link.Node] = dial
	n.mu.Unlock()
	n.fetcher.LinkUp(link.Node)
	return link.Node
}

func (n *testNode) FileRoom() int64   { return n.fileRoom() }
func (n *testNode) InFirstCopy() bool { return n.copying.Load() }

func (n *testNode) AnnounceShortage(shortage *api.Shortage) error {
	n.short.Store(shortage != nil)
	return nil
}

func (n *testNode) FileSources() []routing.Source {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.links)
}

func (n *testNode) NoteRate(peer storage.NodeID, sample bandwidth.Rate) {
	n.mu.Lock()
	defer n.mu.Unlock()
	link := &n.links[peer[0]-1]
	link.In = link.In.With(sample)
}

func (n *testNode) Pulling() bool { return false }

func (n *testNode) PullConn(_ context.Context, peer storage.NodeID) (*pullconn.Conn, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.pulls[peer] == nil {
		n.pulls[peer] = n.dials[peer]()
	}
	return n.pulls[peer], nil
}

func (n *testNode) DialFiles(_ context.Context, peer storage.NodeID) (*pullconn.Conn, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.dials[peer](), nil
}

// receive stores commits of another node.
func (n *testNode) receive(t *testing.T, from *storage.Store, commits ...storage.Record) {
	t.Helper()
	if err := n.store.Admit(t.Context(), from.Node(), from.Name()); err != nil {
		t.Fatal(err)
	}
	got, err := n.store.Receive(t.Context(), commits)
	if err != nil || got.Accepted != len(commits) {
		t.Fatalf("%+v, %v", got, err)
	}
	n.fetcher.WakeUp()
}

// failed returns the errors that the fetcher has logged.
func (n *testNode) failed() []error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.failures)
}

// hasPaused reports whether a neighbor has ever been paused.
func (n *testNode) hasPaused(peer storage.NodeID) bool {
	n.fetcher.mu.Lock()
	defer n.fetcher.mu.Unlock()
	return n.fetcher.findPeer(peer).paused.at != time.Time{}
}

type failureLog struct {
	slog.Handler
	node *testNode
}

func (failureLog) Enabled(context.Context, slog.Level) bool { return true }

func (l failureLog) Handle(_ context.Context, r slog.Record) error {
	l.node.mu.Lock()
	defer l.node.mu.Unlock()
	for a := range r.Attrs {
		if err, ok := a.Value.Any().(error); ok {
			l.node.failures = append(l.node.failures, err)
		}
	}
	return nil
}

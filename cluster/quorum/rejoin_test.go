package quorum

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// memoryMesh connects all its nodes by pipes. It cuts its founder off after a number of writes.
type memoryMesh struct {
	mu         sync.Mutex
	nodes      map[storage.NodeID]*Quorum // the reachable ones
	facts      map[storage.NodeID][]byte  // of the leaders
	founder    storage.NodeID
	writesLeft int
	serving    sync.WaitGroup
}

// memoryNode is the Mesh of one node of a memoryMesh.
type memoryNode struct {
	pair
	mesh *memoryMesh
	id   storage.NodeID
}

func (n *memoryNode) Joined() bool { return true }

func (n *memoryNode) Reachable() []storage.NodeID {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	if n.mesh.nodes[n.id] == nil {
		return []storage.NodeID{n.id}
	}
	return slices.Collect(maps.Keys(n.mesh.nodes))
}

func (n *memoryNode) Set(_ replicated.Kind, _ string, value []byte) error {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	n.mesh.facts[n.id] = value
	return nil
}

func (n *memoryNode) List(kind replicated.Kind) (all []*replicated.Entry) {
	reachable := n.Reachable()
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	for _, id := range reachable {
		if fact := n.mesh.facts[id]; fact != nil && kind == replicated.KindQuorum {
			all = append(all, &replicated.Entry{Owner: id, Value: fact})
		}
	}
	return all
}

func (n *memoryNode) DialQuorum(_ context.Context, to storage.NodeID) (net.Conn, error) {
	m := n.mesh
	m.mu.Lock()
	defer m.mu.Unlock()
	other := m.nodes[to]
	if other == nil || m.nodes[n.id] == nil {
		return nil, errCutOff
	}
	here, there := net.Pipe()
	m.serving.Go(func() { other.Serve(n.id, m.connOf(to, there)) })
	return m.connOf(n.id, here), nil
}

var errCutOff = errors.New("the founder is cut off")

func (m *memoryMesh) connOf(node storage.NodeID, conn net.Conn) net.Conn {
	if node == m.founder {
		return founderConn{conn, m}
	}
	return conn
}

// founderConn counts the founder's writes.
type founderConn struct {
	net.Conn
	mesh *memoryMesh
}

func (c founderConn) Write(b []byte) (int, error) {
	m := c.mesh
	m.mu.Lock()
	m.writesLeft--
	isCut := m.writesLeft < 0
	m.mu.Unlock()
	if !isCut {
		return c.Conn.Write(b)
	}
	timing.Pause(time.Millisecond) // the others deal with the earlier writes
	m.mu.Lock()
	delete(m.nodes, m.founder)
	m.mu.Unlock()
	return 0, errors.Join(errCutOff, c.Close())
}

// openTrio starts three members, the founder first.
func openTrio(t *testing.T, founderWrites int) []*Quorum {
	m := &memoryMesh{nodes: map[storage.NodeID]*Quorum{}, facts: map[storage.NodeID][]byte{}, writesLeft: founderWrites}
	t.Cleanup(m.serving.Wait)
	var stores []*storage.Store
	for range 3 {
		stores = append(stores, openStoreIn(t, t.TempDir()))
	}
	slices.SortFunc(stores, func(a, b *storage.Store) int { return a.Node().Compare(b.Node()) })
	m.founder = stores[0].Node()
	var all []*Quorum
	for _, store := range stores {
		for _, other := range stores {
			check(t, store.Admit(t.Context(), other.Node(), "e"))
		}
		q, err := Open(Config{Store: store, Mesh: &memoryNode{mesh: m, id: store.Node()}, Dir: filepath.Join(t.TempDir(), "quorum")})
		check(t, err)
		t.Cleanup(func() { q.Close() })
		all = append(all, q)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, q := range all {
		m.nodes[q.self] = q
	}
	return all
}

func awaitOneLeader(t *testing.T, nodes ...*Quorum) {
	t.Helper()
	timing.Pause(lostTime)
	leaders := slices.DeleteFunc(slices.Clone(nodes), func(q *Quorum) bool {
		_, _, leads := q.Leading()
		return !leads
	})
	if len(leaders) == 1 {
		return
	}
	t.Errorf("got %d leaders, want 1", len(leaders))
	for i, q := range nodes {
		if v := q.current(); v != nil {
			t.Logf("node %d has %d entries of Raft's log, and the members %v", i, v.raft.LastIndex(), v.members())
		}
	}
}

// TestFounderIsBannedWhileItAddsVoters cuts the founder off at each step on its way to three voters.
func TestFounderIsBannedWhileItAddsVoters(t *testing.T) {
	hadThreeVoters := false
	for writes := 0; !hadThreeVoters && !t.Failed(); writes++ {
		t.Run(fmt.Sprintf("after %d writes", writes), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				all := openTrio(t, writes)
				founder, others := all[0], all[1:]
				timing.Until(t, "the founder is cut off", func() bool {
					hadThreeVoters = hadThreeVoters || len(others[0].Status().Voters) == 3
					return !slices.Contains(others[0].cfg.Mesh.Reachable(), founder.self) && founder.InRaft()
				})
				for _, q := range others {
					e := entryOf(&format.Decision{Quorum: founder.current().id, Number: 1})
					check(t, q.publish(&e)) // without a decision, the next member would begin the first quorum
					check(t, q.cfg.Store.Ban(t.Context(), storage.BanTarget{Node: founder.self, Name: "founder"}))
				}
				awaitOneLeader(t, others...)
			})
		})
	}
}

// TestLeaderStopsWhileTwoVotersCatchUp: they talk only to a leader, so the third voter cannot be elected again.
func TestLeaderStopsWhileTwoVotersCatchUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := openTrio(t, 1<<30)
		timing.Until(t, "three nodes vote", func() bool { return len(all[0].Status().Voters) == 3 })
		all[0].managing <- struct{}{}
		all[0].setLeads(false)
		all[0].mu.Lock()
		check(t, all[0].stopVoting())
		all[0].mu.Unlock()
		for _, q := range all[1:] {
			q.current().catchingUp.Store(true)
		}
		<-all[0].managing
		awaitOneLeader(t, all...)
	})
}

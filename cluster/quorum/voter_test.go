package quorum

import (
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// silentMesh is a mesh whose other nodes never answer.
type silentMesh struct {
	joinedMesh
	accepts bool // their connections
	dials   atomic.Int32
}

func (m *silentMesh) DialQuorum(ctx context.Context, _ storage.NodeID) (net.Conn, error) {
	m.dials.Add(1)
	if !m.accepts {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	here, there := net.Pipe()
	go io.Copy(io.Discard, there)
	return here, nil
}

// TestLeaderStopsWithoutWaitingForFollowers: it holds mu meanwhile, which each question about git needs.
func TestLeaderStopsWithoutWaitingForFollowers(t *testing.T) {
	for name, accepts := range map[string]bool{"in a dial": false, "in a request": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				mesh := &silentMesh{joinedMesh: joinedMesh{&pair{}}, accepts: accepts}
				store := openStoreIn(t, t.TempDir())
				follower := openStoreIn(t, t.TempDir()).Node()
				check(t, store.Admit(t.Context(), follower, "follower"))
				q, err := Open(Config{Store: store, Mesh: mesh, Dir: t.TempDir()})
				check(t, err)
				defer q.Close()
				check(t, q.Recover(1))
				timing.Pause(5 * electionTime)

				q.managing <- struct{}{} // or the leader would drop the follower
				defer func() { <-q.managing }()
				id := follower.String()
				check(t, q.current().raft.AddNonvoter(raft.ServerID(id), raft.ServerAddress(id), 0, 0).Error())
				synctest.Wait()
				if mesh.dials.Load() == 0 {
					t.Fatal("the leader has not called its follower")
				}

				began := time.Now()
				q.leave("the test says so")
				if took := time.Since(began); took != 0 {
					t.Errorf("the leader has waited for %s", took)
				}
			})
		})
	}
}

package quorum

import (
	"context"
	"errors"
	"math"
	"net"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// pair connects two nodes that know nothing else.
type pair struct{ self, other *Quorum }

func (p *pair) DialQuorum(context.Context, storage.NodeID) (net.Conn, error) {
	here, there := net.Pipe()
	go p.other.Serve(p.self.self, there)
	return here, nil
}
func (p *pair) Set(replicated.Kind, string, []byte) error             { return nil }
func (p *pair) List(replicated.Kind) []*replicated.Entry              { return nil }
func (p *pair) Reachable() []storage.NodeID                           { return nil }
func (p *pair) LinkCost(storage.NodeID, storage.NodeID) time.Duration { return 0 }
func (p *pair) Detour(storage.NodeID) bool                            { return false }
func (p *pair) ListChanged() <-chan struct{}                          { return nil }
func (p *pair) IsCarried(storage.NodeID) bool                         { return false }
func (p *pair) HasCarried() bool                                      { return false }
func (p *pair) Distant() bool                                         { return false }
func (p *pair) Joined() bool                                          { return false }

// TestQuorumsDoNotMix: a voter refuses the votes of another quorum, which can exist for a moment after a recovery.
func TestQuorumsDoNotMix(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, terms := range [][2]uint64{{1, 1}, {1, 2}} {
			var all [2]*Quorum
			mesh := [2]*pair{{}, {}}
			for i := range all {
				store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: "e"})
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { store.Close() })
				if all[i], err = Open(Config{Store: store, Mesh: mesh[i], Dir: filepath.Join(t.TempDir(), "quorum")}); err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { all[i].Close() })
			}
			mesh[0].self, mesh[0].other, mesh[1].self, mesh[1].other = all[0], all[1], all[1], all[0]
			for i, q := range all {
				if err := q.cfg.Store.Admit(t.Context(), all[1-i].self, "other"); err != nil {
					t.Fatal(err)
				}
				if err := q.found(format.QuorumID{Term: terms[i], First: 1, Founder: all[0].self}); err != nil {
					t.Fatal(err)
				}
			}
			conn, err := all[0].current().layer.Dial(raft.ServerAddress(all[1].self.String()), time.Second)
			if err != nil {
				t.Fatal(err)
			}
			wait := time.Minute // for the refusal
			if terms[0] == terms[1] {
				wait = 500 * time.Millisecond // an accepted connection stays silent
			}
			conn.SetReadDeadline(time.Now().Add(wait))
			_, err = conn.Read(make([]byte, 1))
			if accepted := errors.Is(err, os.ErrDeadlineExceeded); accepted != (terms[0] == terms[1]) {
				t.Errorf("terms %v: accepted %v, %v", terms, accepted, err)
			}
			conn.Close()
		}
	})
}

// TestHighestTerm: a forged quorum with the highest term can't make a voter begin again and again.
func TestHighestTerm(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: "e"})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	q, err := Open(Config{Store: store, Mesh: &pair{}, Dir: filepath.Join(t.TempDir(), "quorum")})
	if err != nil {
		t.Fatal(err)
	}
	defer q.Close()
	if err := q.Recover(1); err != nil {
		t.Fatal(err)
	}
	before := q.current()
	forged := format.Decision{Quorum: format.QuorumID{Term: math.MaxUint64, First: 1, Founder: store.Node()}, Number: 1, Rules: 1}
	if err := q.publish(&entry{1, format.DecisionPath(forged.Quorum, 1), string(forged.Encode())}); err != nil {
		t.Fatal(err)
	}
	if err := q.Recover(2); err == nil || q.current() != before {
		t.Errorf("the voter begins again: %v", err)
	}
}

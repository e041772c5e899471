package broker

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// otherBrokers is a mesh that only knows who is reachable.
type otherBrokers struct {
	Mesh
	nodes []storage.NodeID
}

func (m otherBrokers) Brokers() []Path {
	return api.Map(m.nodes, func(node storage.NodeID) Path { return Path{Node: node} })
}

func TestExactlyOneBrokerSpeaksForANode(t *testing.T) {
	stores := []*storage.Store{memoryStore(t), memoryStore(t), memoryStore(t)}
	ids := api.Map(stores, (*storage.Store).Node)
	lowest, withoutBroker := ids[0], storage.NodeID{1}
	for _, id := range ids {
		if id.Compare(lowest) < 0 {
			lowest = id
		}
	}
	for origin, speaker := range map[storage.NodeID]storage.NodeID{
		ids[0]: ids[0], ids[1]: ids[1], ids[2]: ids[2], withoutBroker: lowest,
	} {
		for i, store := range stores {
			mesh := otherBrokers{nodes: []storage.NodeID{ids[(i+1)%3], ids[(i+2)%3]}}
			b := &Broker{cfg: Config{Store: store, Mesh: mesh}}
			if want := ids[i] == speaker; b.speaksFor(origin) != want {
				t.Errorf("%s for %s: want %t", ids[i].Short(), origin.Short(), want)
			}
			b.cfg.Mesh = otherBrokers{}
			if !b.speaksFor(origin) {
				t.Error("a lone broker leaves a change to others")
			}
		}
	}
}

func TestEachNewChangeIsPublishedOnce(t *testing.T) {
	n, other := startNode(t, nil), startNode(t, nil)
	n.see(other)
	next, joined := n.listen(changedSubject), false
	changes := func(_ context.Context, after uint64) iter.Seq2[PageChange, error] {
		return func(yield func(PageChange, error) bool) {
			saved := func(offset uint64, path string, at *node) {
				yield(PageChange{after + offset, &api.ChangedPage{Path: path}, at.store.Node()}, nil)
			}
			saved(1, "of the first copy", n)
			joined = true
			saved(2, "A", n)
			saved(3, "of another broker", other)
			yield(PageChange{Position: after + 4}, nil)
			saved(1, "repeated after a ban", n)
			saved(4, "repeated after a ban", n)
			saved(5, "B", n)
		}
	}
	n.PublishChanges(PageFeed{Changes: changes, Joined: func() bool { return joined }})
	for _, want := range []string{"A", "B"} {
		if got := string(next().Data); !strings.HasPrefix(got, `{"path":"`+want+`"`) {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
}

func TestFeedBeginsNowAndResumesAfterAnError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := withoutBus(t, nil)
		b.cfg.Store, b.tasks = memoryStore(t), task.NewGroup(t.Context())
		history := record.Open[int](b.cfg.Store, "history")
		defer history.Close()
		must(t, history.Put(t.Context(), "old", 1))
		var starts []string
		begun, newest := time.Now(), b.cfg.Store.LastArrival()
		b.PublishChanges(PageFeed{Changes: func(_ context.Context, after uint64) iter.Seq2[PageChange, error] {
			starts = append(starts, fmt.Sprint(after-newest, "@", time.Since(begun)))
			return func(yield func(PageChange, error) bool) {
				yield(PageChange{Position: after + 2}, nil)
				yield(PageChange{Position: after + 3}, errors.New("bad disk"))
			}
		}})
		time.Sleep(25 * time.Second)
		b.tasks.Stop(nil)
		if got := fmt.Sprint(starts); got != "[0@0s 2@10s 4@20s]" {
			t.Error(got)
		}
	})
}

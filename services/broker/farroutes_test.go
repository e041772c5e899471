package broker

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/internal/state/fact/facttest"
	"github.com/erwik/erwik/storage"
)

func TestFarRouteOpensForListeners(t *testing.T) {
	var facts facttest.Map
	here, there := startNodeIn(t, &facts, nil), startNodeIn(t, &facts, nil)
	for _, pair := range [][2]*node{{here, there}, {there, here}} {
		pair[0].mu.Lock()
		pair[0].distant = true
		pair[0].mu.Unlock()
		pair[0].see(pair[1])
	}
	if _, err := here.asking.Request("nobody", nil, timing.Patience); err == nil {
		t.Fatal("a request without a responder got a response")
	}
	asking, err := here.asking.GetClientID()
	must(t, err)
	if here.bus.HasListeners(asking) || here.wantsRoute(here.peers.view.Load().byID[there.store.Node()]) {
		t.Fatal("a route is wanted although nobody listens")
	}
	next := there.listen("weather")
	sending := task.NewGroup(t.Context())
	defer sending.Close()
	task.Loop{Every: 10 * time.Millisecond}.Start(sending, func(context.Context) error {
		return here.out.Publish("weather", []byte("rain"))
	})
	if m := next(); string(m.Data) != "rain" {
		t.Errorf("got %q", m.Data)
	}
}

// TestFarRoutesHaveTheirOwnSlots: of two brokers here and two there, one listens. A slow path and
// another stated site count alike.
func TestFarRoutesHaveTheirOwnSlots(t *testing.T) {
	var facts facttest.Map
	stores := []*storage.Store{memoryStore(t), memoryStore(t), memoryStore(t), memoryStore(t)}
	var slots []time.Duration
	for i, store := range stores {
		must(t, fact.Open[announcement](facts.At(store.Node())).Put("", announcement{Quiet: i != 3}))
	}
	for i, store := range stores[:2] {
		b := &Broker{cfg: Config{Store: store}, peers: &peers{}, announcements: fact.Open[announcement](facts.At(store.Node()))}
		view := &peerView{byID: map[storage.NodeID]*peer{}}
		for j, other := range stores {
			if j != i {
				p := &peer{id: other.Node()}
				p.path.Store(&Path{Slow: j >= 2 && i == 0, OtherSite: j >= 2 && i == 1, Cost: time.Second})
				view.byID[p.id] = p
			}
		}
		b.peers.view.Store(view)
		if b.wantsRoute(view.byID[stores[2].Node()]) {
			t.Error("a route between two quiet brokers is wanted")
		}
		slots = append(slots, b.slotOf(view.byID[stores[3].Node()]))
	}
	slices.Sort(slots)
	if want := []time.Duration{0, routeSlot * time.Second}; !slices.Equal(slots, want) {
		t.Errorf("the routes open after %v, want %v", slots, want)
	}
}

func TestNoFarRouteWithoutAnnouncement(t *testing.T) {
	var facts facttest.Map
	store := memoryStore(t)
	b := &Broker{cfg: Config{Store: store}, announcements: fact.Open[announcement](facts.At(store.Node()))}
	must(t, b.announcements.Put("", announcement{Quiet: true}))
	restarted := &peer{id: storage.NodeID{1}}
	restarted.path.Store(&Path{Slow: true})
	if b.wantsRoute(restarted) {
		t.Error("a route is wanted to a broker that has not announced itself")
	}
	must(t, fact.Open[announcement](facts.At(restarted.id)).Put("", announcement{}))
	if !b.wantsRoute(restarted) {
		t.Error("no route is wanted to a broker that listens, or to an older release")
	}
}

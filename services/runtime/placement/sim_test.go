package placement

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/testsize"
)

const step = 250 * time.Millisecond

// world simulates the hosts of one service. Each sees every other one with a delay of its own.
type world struct {
	*testing.T
	rng      *rand.Rand
	now      time.Time
	service  Service
	nodes    []*node
	demand   int // on each side of a partition
	changes  int // starts and retirements
	mustWork bool
}

type node struct {
	Host
	planner Planner
	side    int // negative: dead
	ready   time.Time
	past    []Host // the newest first
	lag     []int  // in steps, by node
}

func newWorld(t *testing.T, seed uint64, maxLag time.Duration) *world {
	w := &world{T: t, rng: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1e9, 0)}
	w.service = Service{Name: fmt.Sprint(seed), Min: 1 + w.rng.IntN(2), Max: 4, ScaleUp: 80, ScaleDown: 50, Cooldown: 20 * time.Second}
	hosts := make([]Host, 5+w.rng.IntN(5))
	for i := range hosts {
		hosts[i] = Host{ID: fmt.Sprint("e", i), Cost: w.rng.IntN(2)}
	}
	for _, h := range Rank(w.service, hosts) {
		n := &node{Host: h, past: slices.Repeat([]Host{h}, int(maxLag/step))}
		for range hosts {
			n.lag = append(n.lag, w.rng.IntN(len(n.past)))
		}
		w.nodes = append(w.nodes, n)
	}
	return w
}

func (w *world) serving(side int) []*node {
	return slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return n.side != side || !n.Running && !n.Outdated })
}

func (w *world) run(d time.Duration) {
	for range d / step {
		w.now = w.now.Add(step)
		for _, n := range w.nodes {
			if n.side >= 0 {
				w.advance(n)
			}
		}
		if got := len(w.serving(0)); w.mustWork && got < w.service.Min {
			w.Fatalf("seed %s: only %d instances serve", w.service.Name, got)
		}
	}
}

func (w *world) advance(n *node) {
	if n.Starting && !w.now.Before(n.ready) {
		n.Starting, n.Running = false, true
	}
	if n.Load = 0; n.Running || n.Outdated {
		n.Load = w.demand / len(w.serving(n.side)) * (90 + w.rng.IntN(21)) / 100
	}
	view := make([]Host, 0, len(w.nodes))
	for i, other := range w.nodes {
		if other == n {
			view = append(view, n.Host)
		} else if other.side == n.side {
			view = append(view, other.past[n.lag[i]])
		}
	}
	switch n.planner.Decide(w.now, w.service, view, n.ID).Action {
	case Start:
		if n.Obstacle != "" || n.Starting || n.Running {
			w.Fatalf("seed %s: %+v starts an instance", w.service.Name, n.Host)
		}
		n.Starting, n.ready = true, w.now.Add(time.Duration(w.rng.IntN(24))*step)
		w.changes++
	case Retire:
		n.Running, n.Outdated = false, false
		w.changes++
	case RetireOutdated:
		n.Outdated = false
	}
	copy(n.past[1:], n.past)
	n.past[0] = n.Host
}

// expect runs for a time, and checks the instances and the changes.
func (w *world) expect(what string, d time.Duration, want, changes int) {
	w.Helper()
	w.changes = 0
	w.run(d)
	if got := len(w.serving(0)); got != want || w.changes != changes {
		w.Fatalf("seed %s, %s: %d instances after %d changes, want %d after %d", w.service.Name, what, got, w.changes, want, changes)
	}
}

// TestPlacementSeeds: while facts are timely, no instance is started or retired needlessly.
func TestPlacementSeeds(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 5, 100) {
		w := newWorld(t, seed, Period/2-step)
		least := w.service.Min
		w.expect("slow first start", 15*time.Second, least, least)
		w.mustWork, w.demand = true, 190
		w.expect("load", 20*time.Second, 3, 3-least)
		w.expect("noisy, steady load", time.Minute, 3, 0)

		w.upgrade()
		w.serving(0)[w.rng.IntN(3)].Obstacle = "it cannot run the new version"
		w.expect("upgrade", 20*time.Second, 3, 3)
		for _, n := range w.nodes {
			if n.Obstacle = ""; n.Outdated {
				t.Fatalf("seed %d: %s still runs the old version", seed, n.ID)
			}
		}
		w.demand = 10
		w.expect("little load", time.Minute, least, 3-least)

		w.mustWork, w.serving(0)[0].side = false, -1
		w.expect("a host dies", 10*time.Second, least, 1)
		w.partition()
	}
}

// TestStaleViews: late facts cause needless starts, but no outage, and the hosts come to rest.
func TestStaleViews(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 2, 20) {
		w := newWorld(t, seed, 4*Period)
		w.run(30 * time.Second)
		w.mustWork, w.demand = true, 500
		w.run(90 * time.Second)
		w.expect("overload", 30*time.Second, w.service.Max, 0)
		w.demand = 0
		w.run(2 * time.Minute)
		w.expect("no load", 30*time.Second, w.service.Min, 0)
	}
}

func (w *world) upgrade() {
	for _, n := range w.serving(0) {
		n.Running, n.Outdated = false, true
		n.past = slices.Repeat([]Host{n.Host}, len(n.past))
	}
}

func (w *world) partition() {
	alive, least := slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return n.side < 0 }), w.service.Min
	for i, at := range w.rng.Perm(len(alive)) {
		alive[at].side = i % 2
	}
	w.expect("partition", 15*time.Second, least, least)
	if got := len(w.serving(1)); got != least {
		w.Fatalf("seed %s: the other side has %d instances, want %d", w.service.Name, got, least)
	}
	for _, n := range alive {
		n.side = 0
	}
	w.mustWork = true
	w.expect("healing", time.Minute, least, least)
}

func TestLaterRanksStepIn(t *testing.T) {
	service, hosts := Service{Min: 1, Max: 1}, []Host{{ID: "silent"}, {ID: "full", Obstacle: "full"}, {ID: "mute"}, {ID: "me"}}
	var p Planner
	for passed := time.Duration(0); passed <= 2*Period; passed += step {
		if d := p.Decide(time.Unix(1e9, 0).Add(passed), service, hosts, "me"); (d.Action == Start) != (passed == 2*Period) {
			t.Fatalf("after %s: %+v", passed, d)
		}
	}
}

func TestRank(t *testing.T) {
	zone := map[string]string{"zone": "a"}
	ranked := Rank(Service{Prefer: zone}, []Host{{ID: "dear", Cost: 2}, {ID: "cheap", Load: 900}, {ID: "preferred", Cost: 9, Labels: zone}})
	if ranked[0].ID != "preferred" || ranked[1].ID != "cheap" {
		t.Errorf("%+v", ranked)
	}
}

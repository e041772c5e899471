package mesh

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/testsize"
)

var lineSeeds = flag.Uint64("line-seeds", 0, "number of seeds for each shape of sites; 0 leaves it to ERWIK_TEST_SIZE")

func seedsPerShape(t *testing.T) uint64 { return cmp.Or(*lineSeeds, testsize.Pick[uint64](t, 1, 3)) }

// usualShapes returns the numbers of nodes at two sites.
func usualShapes(t *testing.T) [][]int {
	return testsize.Pick(t, [][]int{{2, 1}, {2, 2}}, [][]int{{2, 1}, {4, 1}, {9, 1}, {2, 2}, {5, 5}})
}

// worst collects a figure of several seeds.
type worst map[string]time.Duration

func (worst worst) note(t *testing.T, seed uint64, what string, got, limit time.Duration) {
	t.Helper()
	worst[what] = max(worst[what], got)
	if got > limit {
		t.Errorf("seed %d: %s took %v, want at most %v", seed, what, got, limit)
	}
}

// eachShape runs a scene for each seed and shape, and logs the worst figures.
func eachShape(t *testing.T, shapes [][]int, scene func(*testing.T, uint64, worst, *world, [][]*simNode)) {
	eachShapeOf(t, sites, shapes, scene)
}

func eachShapeOf(t *testing.T, build func(uint64, ...int) (*world, [][]*simNode), shapes [][]int,
	scene func(*testing.T, uint64, worst, *world, [][]*simNode)) {
	for _, shape := range shapes {
		t.Run(fmt.Sprint(shape), func(t *testing.T) {
			figures := worst{}
			first := testsize.FirstSeed[uint64](t, 0)
			for seed := first; seed < first+seedsPerShape(t); seed++ {
				w, bySite := build(seed, shape...)
				scene(t, seed, figures, w, bySite)
				if w.failure != "" {
					t.Errorf("seed %d: %s", seed, w.failure)
				}
			}
			t.Log(figures)
		})
	}
}

// coldStart restarts all sites but the first behind lines of which no node knows.
func (w *world) coldStart(bySite [][]*simNode, burst int64) (line *simLine) {
	far := slices.Concat(bySite[1:]...)
	stop(far)
	w.run(w.between(time.Second, 20*time.Second))
	for site := range bySite[1:] {
		line = w.throttle(site+1, 250, burst)
	}
	w.startInTurn(far)
	return line
}

func (w *world) wantLinksAcross(t *testing.T, seed uint64, want int) {
	t.Helper()
	w.until(2*surplusAge, time.Second, func() bool { return len(w.linksAcross()) == want }) // a probe may have made one
	if got := len(w.linksAcross()); got != want {
		t.Errorf("seed %d: %d links cross the lines, want %d", seed, got, want)
	}
}

//suite:sites
func TestSiteBehindLine(t *testing.T) {
	eachShape(t, usualShapes(t), func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		line := w.coldStart(bySite, 1540)
		figures.note(t, seed, "start", w.crossing(running(bySite)...), 90*time.Second)
		if t.Failed() { // a full line takes long to simulate
			return
		}
		w.run(3 * time.Minute)
		w.wantLinksAcross(t, seed, 1)

		before := line.bytes
		w.run(3 * time.Minute)
		if idle := max(line.bytes[0]-before[0], line.bytes[1]-before[1]) / 180; idle > 80 {
			t.Errorf("seed %d: the idle line carries %d B/s", seed, idle)
		}

		var saves []time.Duration
		for i := range 10 {
			sent := line.bytes[1-i%2]
			saves = append(saves, w.crossing(running(bySite)[i%2]))
			if sent = line.bytes[1-i%2] - sent; sent < 200 {
				t.Errorf("seed %d: a save crossed in %d bytes", seed, sent)
			}
			w.run(15 * time.Second)
		}
		slices.Sort(saves)
		figures.note(t, seed, "median save", saves[5], 3*time.Second)
		figures.note(t, seed, "slowest save", saves[9], 30*time.Second)

		if t.Failed() && len(w.linksAcross()) == 0 {
			return
		}
		end := w.linksAcross()[0].a
		if seed%2 == 1 && len(bySite[1]) > 1 {
			end = w.linksAcross()[0].b
		}
		stop([]*simNode{end})
		figures.note(t, seed, "takeover", w.crossing(running(bySite)...), 120*time.Second)

		stop(w.nodes)
		w.run(time.Minute)
		w.startInTurn(w.nodes)
		figures.note(t, seed, "start of all", w.crossing(running(bySite)...), 90*time.Second)
	})
}

// TestEndOfLineHangs: the process at the near end of the link freezes. Its kernel answers dials, and then holds them.
// The far end keeps the silent link for 90 s, and may close a new one as surplus meanwhile. So a later save may have to
// wait for a second takeover.
//
//suite:sites
func TestEndOfLineHangs(t *testing.T) {
	eachShape(t, [][]int{{4, 1}, {2, 2}}, func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		w.coldStart(bySite, 1540)
		w.crossing(running(bySite)...)
		w.run(w.between(time.Minute, 2*time.Minute))
		w.wantLinksAcross(t, seed, 1)
		if len(w.linksAcross()) == 0 {
			return
		}
		end := w.linksAcross()[0].a
		end.hangs = true
		stop([]*simNode{end})
		figures.note(t, seed, "takeover", w.crossing(running(bySite)...), 3*time.Minute)
		for range 10 {
			w.run(w.between(0, 15*time.Second))
			figures.note(t, seed, "a later save", w.crossing(running(bySite)...), 3*time.Minute)
		}
	})
}

//suite:sites
func TestFarSiteBehindNAT(t *testing.T) {
	eachShape(t, [][]int{{2, 1}, {4, 1}}, func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		bySite[1][0].hidden = true
		w.coldStart(bySite, 1540)
		figures.note(t, seed, "start", w.crossing(running(bySite)...), 2*time.Minute)
	})
}

// TestHiddenNodeFindsItsSite: a node behind NAT starts before its neighbor, which cannot dial it. Each of them makes
// a link across the line, but only one stays.
//
//suite:sites
func TestHiddenNodeFindsItsSite(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 4, 16) { // in most of them, an early probe has luck
		w, bySite := sites(seed, 3, 2)
		hidden, other := bySite[1][0], bySite[1][1]
		hidden.hidden = true
		stop(bySite[1])
		w.run(time.Second)
		w.throttle(1, 250, 1540)
		hidden.start()
		w.run(w.between(time.Second, 20*time.Second))
		other.start()
		united := func() bool { return hidden.core.site.size == 2 && len(w.linksAcross()) == 1 }
		w.until(5*time.Minute, time.Second, united)
		if !united() || w.failure != "" {
			t.Errorf("seed %d: a site of %d, and %d links across. %s", seed, hidden.core.site.size, len(w.linksAcross()), w.failure)
		}
	}
}

//suite:sites
func TestThreeSites(t *testing.T) {
	eachShape(t, [][]int{{2, 2, 2}, {4, 1, 1}}, func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		w.coldStart(bySite, 1540)
		figures.note(t, seed, "start", w.crossing(running(bySite)...), 5*time.Minute)
		w.run(5 * time.Minute)
		if across := len(w.linksAcross()); across < 2 || across > 4 {
			t.Errorf("seed %d: %d links between three sites", seed, across)
		}
	})
}

// TestLargeBurst: the line lets several handshakes pass at once, and so looks fast for a while.
//
//suite:sites
func TestLargeBurst(t *testing.T) {
	eachShape(t, usualShapes(t), func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		w.coldStart(bySite, 16<<10)
		figures.note(t, seed, "start", w.crossing(running(bySite)...), 8*time.Minute)
		w.run(20 * time.Minute)
		if len(w.nodes) > 3 { // the heartbeats of two links never use the burst up
			w.wantLinksAcross(t, seed, 1)
		}
		figures.note(t, seed, "a later save", w.crossing(running(bySite)...), 90*time.Second)
	})
}

//suite:sites
func TestLineSlowsDownAndRecovers(t *testing.T) {
	eachShape(t, usualShapes(t), func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		w.run(settledTime)
		line := w.throttle(1, 250, 1540)
		w.run(20 * time.Second)
		figures.note(t, seed, "a save", w.crossing(running(bySite)...), 25*time.Minute) // the queue has no limit
		w.run(10 * time.Minute)
		w.wantLinksAcross(t, seed, 1)

		line.rate = 100 << 20
		began := w.now
		w.until(time.Hour, time.Second, func() bool { return len(w.linksAcross()) == len(bySite[0])*len(bySite[1]) })
		figures.note(t, seed, "the full mesh", w.now.Sub(began), 20*time.Minute)
	})
}

// TestFastPartitionHeals: unanswered dials are no sign of a slow line, however long the partition lasts.
//
//suite:sites
func TestFastPartitionHeals(t *testing.T) {
	eachShape(t, append(usualShapes(t), []int{1, 1}), func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		for _, lasts := range []time.Duration{15 * time.Second, 40 * time.Second, 10 * time.Minute} {
			lasts += w.between(0, 10*time.Second)
			w.block(func(a, b *simNode) bool { return a.site != b.site }, lasts)
			w.run(lasts)
			healed := w.now
			took := w.crossing(running(bySite)...)
			figures.note(t, seed, "healing", took, 3*dialMost/2)
			figures["healing on average"] += took / time.Duration(3*seedsPerShape(t))
			w.until(time.Minute, 100*time.Millisecond, func() bool { return len(w.linksAcross()) == len(bySite[0])*len(bySite[1]) })
			figures.note(t, seed, "the full mesh", w.now.Sub(healed), 2*dialMost)
			w.run(10 * time.Second)
		}
	})
}

// TestSiteHealsBesideLine: a slow line elsewhere does not delay the end of a partition inside a site.
//
//suite:sites
func TestSiteHealsBesideLine(t *testing.T) {
	eachShape(t, [][]int{{4, 1}}, func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		w.coldStart(bySite, 1540)
		w.run(5 * time.Minute)
		apart := map[*simNode]bool{}
		for _, n := range w.nodes {
			apart[n] = n.site == 0 && n.index%2 != w.linksAcross()[0].a.index%2
		}
		w.block(func(a, b *simNode) bool { return apart[a] != apart[b] }, 30*time.Second)
		w.run(30 * time.Second)
		healed := w.now
		w.until(time.Minute, 100*time.Millisecond, func() bool { return w.nodes[0].core.site.size == 4 })
		figures.note(t, seed, "healing", w.now.Sub(healed), dialMost)
	})
}

// TestBusyNeighborReturns: a node that answers slowly for a while seems to lie behind the slow line, and may lose its
// fast link to the slow one. The link is back about as soon as the node was slow for.
func TestBusyNeighborReturns(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 4, 20) {
		w := triangle(seed)
		e1, e2 := w.nodes[0], w.nodes[1]
		pair := w.pair(e1, e2)
		quick := pair.latency
		pair.latency = 2 * time.Second
		w.run(w.between(time.Minute, 2*time.Minute))
		pair.latency = quick
		began := w.now
		w.until(time.Hour, time.Second, func() bool { return e1.core.site.size == 3 && e2.core.site.size == 3 })
		if took := w.now.Sub(began); took > 4*time.Minute {
			t.Errorf("seed %d: the fast link was back after %v", seed, took)
		}
	}
}

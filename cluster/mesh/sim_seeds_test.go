package mesh

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/gittest"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/format"
)

var (
	seeds     = flag.Int("seeds", 0, "number of simulation seeds to run; 0 leaves it to ERWIK_SEEDS and ERWIK_TEST_SIZE")
	allLines  = flag.Bool("lines", false, "give a shared line to every seed that can have one, not to every fifth")
	firstSeed = flag.Uint64("first-seed", 0, "the first of them, so that a long run can be split or resumed")
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(800) // the heap is small, and collecting it would take a quarter of the time
	gittest.Isolate()
	m.Run()
}

// swarm are the choices of one seed.
type swarm struct {
	nodes               int
	shape               int // of the links: 0 full mesh, 1 random, 2 chain, 3 two sites, 4 triangle with a slow side
	slowLinks           float64
	crashes, partitions bool
	backups, oneWay     bool
	flaps, clogs        bool
	clocks              bool // wall clocks jump at a start
	lossy               bool
	wander              bool // links get better and worse
	burst               int  // saves at once
	quiet               bool // no faults at all, and heartbeats compare nothing
	pullsFail           bool
	joins               int  // nodes that join while there are faults
	leaves              bool // one node goes for good and is removed
	twin, fork          bool // a key is used by two processes; they go on with one log
	manyLogs            bool // a log for each save
	lies                bool // one member lies
	bans                bool // one member is banned, and goes on
	absence             bool // after rest, one node is away for a minute
	nat                 bool // every second node moves behind a NAT of its own
	line                bool // the last nodes share one slow line
	stating             stating
	saves               int
	safety              time.Duration
}

func chooseSwarm(w *world) swarm {
	r := w.rng
	s := swarm{nodes: 2 + r.IntN(8), shape: r.IntN(5), saves: 10 + r.IntN(60), safety: w.between(5*time.Second, 40*time.Second)}
	switch size := r.IntN(100); {
	case size == 0:
		s.nodes, s.saves, s.safety = 20+r.IntN(31), 10+r.IntN(10), w.between(5*time.Second, 10*time.Second)
	case size < 8:
		s.nodes, s.saves = 10+r.IntN(11), 10+r.IntN(20)
	}
	if r.IntN(3) == 0 {
		s.slowLinks = 0.3 * r.Float64()
	}
	s.wander, s.burst = r.IntN(2) == 0, 1
	if r.IntN(2) == 0 {
		s.burst += r.IntN(8)
	}
	s.absence = r.IntN(4) == 0
	if r.IntN(4) == 0 {
		s.quiet = true
		if r.IntN(2) == 0 && s.nodes > 3 {
			s.joins = 1 + r.IntN(3)
		}
		s.pullsFail = r.IntN(4) == 0
		return s
	}
	s.crashes, s.partitions = r.IntN(2) == 0, r.IntN(2) == 0
	s.backups, s.oneWay, s.flaps = r.IntN(4) == 0, r.IntN(4) == 0, r.IntN(4) == 0
	s.lossy, s.clogs, s.clocks = r.IntN(3) == 0, r.IntN(3) == 0, r.IntN(3) == 0
	if r.IntN(4) == 0 && s.nodes > 3 {
		s.joins = 1 + r.IntN(2)
	}
	s.lies = r.IntN(6) == 0 && s.nodes > 2
	if s.bans = r.IntN(5) == 0 && s.nodes > 3 && s.joins == 0; s.bans {
		s.shape = 0 // the others must have links without it
	}
	switch r.IntN(8) {
	case 0:
		s.leaves = s.nodes > 2 && s.joins == 0 && !s.backups && !s.bans
	case 1:
		s.twin, s.backups, s.joins = s.nodes > 2 && !s.lies && !s.bans, false, 0
		if s.fork = s.twin && r.IntN(2) == 0; s.fork {
			s.shape = 0 // whoever signs two commits for one place is asked for nothing more: others must know a way
		}
	case 2:
		s.manyLogs = s.nodes < 4 && r.IntN(3) == 0
		s.slowLinks = 0
	}
	return s
}

// build makes nodes and wires.
func (w *world) build(s swarm) {
	for i := range s.nodes {
		w.addNode(fmt.Sprintf("e%d", i+1))
	}
	for i, a := range w.nodes {
		for j := i + 1; j < len(w.nodes); j++ {
			p := w.pair(a, w.nodes[j])
			p.latency = w.between(50*time.Microsecond, 5*time.Millisecond)
			p.rate = 1 << (17 + w.rng.IntN(7)) // 128 KB/s to 8 MB/s
			switch s.shape {
			case 0:
				p.exists = true
				p.latency, p.rate = 100*time.Microsecond, 10<<20
			case 1:
				p.exists = j == i+1 || w.chance(0.5)
			case 2:
				p.exists = j == i+1
			case 3:
				p.exists = (i%2 == j%2) || i == 0 && j == 1 || w.chance(0.1)
				if i%2 != j%2 {
					p.latency += w.between(5*time.Millisecond, 80*time.Millisecond)
				}
			case 4:
				p.exists = true
				if i == 0 && j == len(w.nodes)-1 && j > 1 {
					p.rate = 250
				}
			}
			p.built = p.latency
			if j > i+1 && w.chance(s.slowLinks) {
				p.rate = 250 * (1 + w.rng.Int64N(8))
			}
		}
	}
}

// assemble lets everybody join, each through somebody it has a wire to.
func (w *world) assemble() { w.assembleFirst(len(w.nodes)) }

func (w *world) assembleFirst(count int) {
	for i, n := range w.nodes[:count] {
		n.start()
		n.disk.joined = i == 0 || slices.ContainsFunc(w.nodes[:i], n.join)
		if !n.disk.joined {
			w.fail("%s cannot join", n.name)
		}
		w.run(w.between(0, 300*time.Millisecond))
	}
}

// runSeed runs one seed to its end and returns the world.
func runSeed(seed uint64, prepare func(*world, *swarm)) *world {
	w := newWorld(seed)
	s := chooseSwarm(w)
	w.tickEvery = w.between(50*time.Millisecond, 250*time.Millisecond)
	s.nat = seed%2 == 1 && s.survivesNAT()
	s.line = (seed%5 == 3 || *allLines) && s.survivesLine()
	if prepare != nil {
		prepare(w, &s)
	}
	w.build(s)
	w.swarm = s
	w.clocks, w.wandered = s.clocks, s.wander || s.clogs
	first := len(w.nodes) - s.joins
	if s.twin {
		first--
		w.nodes[first].left = true // until it is made
	}
	lineLater := s.line && w.chance(0.3)
	if s.line {
		w.splitSites()
	}
	w.stateSites(s, rand.New(rand.NewPCG(seed, 1)))
	if s.line && !lineLater {
		w.shareLine()
	}
	w.assembleFirst(first)
	w.run(15 * time.Second)
	if lineLater {
		w.shareLine()
	}
	if s.nat {
		if s.line { // a node that knows only hidden ones would stay alone
			w.until(time.Hour, time.Second, func() bool { return w.missing() == "" })
		}
		w.hideEverySecond()
	}
	if s.quiet && !s.line {
		w.copies = map[copyKey]int{}
	}
	if s.lossy {
		w.loss, w.dup, w.reorder, w.pullFail = 0.3*w.rng.Float64(), 0.3*w.rng.Float64(), 0.3*w.rng.Float64(), 0.1
	}
	if s.pullsFail {
		w.pullFail = 0.2
	}
	end := w.now.Add(s.safety)
	if s.wander {
		w.wander(end)
	}
	if s.lies {
		w.nodes[w.rng.IntN(first)].lies = true
	}
	w.plan(s, first)
	if !s.quiet {
		for range 3 + w.rng.IntN(12) {
			w.in(w.between(0, s.safety), func() { w.fault(s, end) })
		}
	}
	w.run(s.safety)
	if w.failure == "" {
		w.liveness(s)
	}
	return w
}

// plan sets when saves are made and who comes and goes.
func (w *world) plan(s swarm, first int) {
	at := func() time.Duration { return w.between(0, s.safety) }
	for made := 0; made < s.saves; {
		n, when := w.nodes[w.rng.IntN(len(w.nodes))], at()
		for range 1 + w.rng.IntN(s.burst) {
			w.in(when, func() {
				n.save(zeroID)
			})
			when += w.between(0, 3*time.Millisecond)
			made++
		}
	}
	for _, n := range w.nodes[first:] {
		if !s.twin {
			w.in(at(), n.joinLate)
		}
	}
	if s.bans {
		w.in(at(), func() { w.nodes[w.rng.IntN(len(w.nodes))].ban(w.nodes[1+w.rng.IntN(len(w.nodes)-1)]) })
	}
	if s.leaves {
		w.in(at(), w.nodes[len(w.nodes)-1].leave)
	}
	if s.twin {
		n, c := w.nodes[w.rng.IntN(first)], w.nodes[first]
		w.in(at()/2, func() {
			c.left = !n.up
			n.double(c, s.fork)
		})
		for range 10 {
			w.in(s.safety/2+at()/2, func() { n.save(zeroID) })
			w.in(s.safety/2+at()/2, func() { c.save(zeroID) })
		}
	}
	if s.manyLogs {
		n := w.nodes[w.rng.IntN(first)]
		w.in(at(), func() {
			for range 1100 {
				if n.up {
					n.log = format.LogID{}
					n.save(zeroID)
				}
			}
		})
	}
}

var zeroID = (&simNode{}).id

// revision names the commit that a failing seed is replayed at.
func revision() string {
	out, err := exec.Command("git", "rev-parse", "--short", "HEAD").Output()
	if err != nil {
		return "unknown"
	}
	return strings.TrimSpace(string(out))
}

// TestSeeds runs the swarm. Each hundredth seed runs twice, and its traces must
// be equal bit for bit. A third as many seeds run with stated sites, and with a mixture.
//
//suite:sim
func TestSeeds(t *testing.T) {
	count := cmp.Or(*seeds, testsize.Setting(t, "ERWIK_SEEDS", testsize.Pick(t, 20, 600)))
	t.Run("inferred", func(t *testing.T) { runSeeds(t, noneState, count) })
	t.Run("stated", func(t *testing.T) { runSeeds(t, allState, (count+2)/3) })
	t.Run("mixed", func(t *testing.T) { runSeeds(t, someState, (count+2)/3) })
}

func runSeeds(t *testing.T, who stating, count int) {
	prepare := func(_ *world, s *swarm) { s.stating = who }
	if text := os.Getenv("ERWIK_SEED"); text != "" {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		w := runSeed(seed, prepare)
		if w.failure != "" {
			t.Fatalf("%s\n%+v", describe(seed, w), w.swarm)
		}
		return
	}
	steps, lines := 0, 0
	first := testsize.FirstSeed(t, *firstSeed)
	for seed := first; seed < first+uint64(count); seed++ {
		w := runSeed(seed, prepare)
		steps += w.steps
		if w.swarm.line {
			lines++
		}
		if w.failure != "" {
			t.Fatal(describe(seed, w))
		}
		if seed%100 == 0 {
			if again := runSeed(seed, prepare); again.trace != w.trace || again.steps != w.steps {
				t.Fatalf("seed %d did not replay: %d steps, then %d", seed, w.steps, again.steps)
			}
		}
	}
	t.Logf("%d seeds, %d of them with a shared line, %d steps", count, lines, steps)
}

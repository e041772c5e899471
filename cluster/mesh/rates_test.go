package mesh

import (
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/storage/format"
)

// apart returns a mesh at rest whose links all have one round trip and rate.
func apart(t *testing.T, nodes int, roundTrip time.Duration, rate int) *world {
	t.Helper()
	w := newWorld(1)
	w.build(swarm{nodes: nodes})
	for i, a := range w.nodes {
		for _, b := range w.nodes[:i] {
			w.pair(a, b).latency, w.pair(a, b).rate = roundTrip/2, int64(rate)
		}
	}
	w.assemble()
	w.stateRates(3 * time.Minute)
	if w.failure != "" {
		t.Fatal(w.failure)
	}
	return w
}

// stateRates runs the world, and makes the call that a shell adds to each tick.
func (w *world) stateRates(span time.Duration) {
	for range span / time.Second {
		w.run(time.Second)
		for _, n := range w.nodes {
			n.core.StateRates(w.now)
			w.flush(n)
		}
	}
}

// TestDelayIsNotBandwidth: all these links cost the same, and all count as slow.
func TestDelayIsNotBandwidth(t *testing.T) {
	for _, c := range []struct{ rate, least, most int }{{6e6, bandwidth.Wide, bandwidth.Wide}, {8000, 6000, 9000}, {1000, 500, 1200}} {
		w := apart(t, 2, 600*time.Millisecond, c.rate)
		path := w.nodes[0].core.PathTo(w.nodes[1].id)
		if path.Cost < slowCost || int(path.Rate) < c.least || int(path.Rate) > c.most {
			t.Errorf("at %d B/s: cost %v, rate %d", c.rate, path.Cost, path.Rate)
		}
	}
}

// TestWideLinkSlowsDownAndRecovers lets the link recover at each moment of the pause between two rate tests.
func TestWideLinkSlowsDownAndRecovers(t *testing.T) {
	for later := time.Duration(0); later < 30*time.Second; later += 3 * time.Second {
		w := apart(t, 2, 600*time.Millisecond, 6e6)
		a, b := w.nodes[0], w.nodes[1]
		wide := func() bool { return a.core.PathTo(b.id).Rate >= bandwidth.Wide }
		w.pair(a, b).rate = 100
		a.save(zeroID)
		if !w.until(10*time.Second, time.Second, func() bool { return !wide() }) {
			t.Error("the link still counts as wide")
		}
		w.run(5*time.Minute + later)
		w.pair(a, b).rate = 6e6
		a.save(zeroID)
		if !w.until(30*time.Second, time.Second, wide) {
			t.Errorf("after 5 minutes and %v, the link does not count as wide again", later)
		}
	}
}

// TestIdleLinkIsWideSoonAfterCongestion: no commit prompts a test, and the failed tests have not piled up a long pause.
func TestIdleLinkIsWideSoonAfterCongestion(t *testing.T) {
	for _, congestion := range []time.Duration{2 * time.Minute, time.Hour} {
		w := apart(t, 2, 150*time.Millisecond, 6e6)
		a, b := w.nodes[0], w.nodes[1]
		wire := w.pair(a, b)
		wire.latency, wire.rate = 1500*time.Millisecond, 4000
		w.stateRates(congestion)
		if _, wide := a.core.Between(a.id, b.id); wide {
			t.Errorf("the link counts as wide after %v of congestion", congestion)
		}
		wire.latency, wire.rate = 75*time.Millisecond, 6e6
		wait := max(congestion/testShare, beatSlow) + 15*time.Second
		w.stateRates(wait)
		if roundTrip, wide := a.core.Between(a.id, b.id); !wide || roundTrip > 200*time.Millisecond {
			t.Errorf("%v after a congestion of %v: round trip %v, wide: %v; want the former figures", wait, congestion, roundTrip, wide)
		}
	}
}

func TestIdleLineStaysQuietAfterAFall(t *testing.T) {
	for _, rate := range []int64{250, 1200, 8000, 24_000} {
		w := apart(t, 2, 150*time.Millisecond, 6e6)
		wire := w.pair(w.nodes[0], w.nodes[1])
		wire.latency, wire.rate = 1500*time.Millisecond, rate // its queue fills
		w.stateRates(20 * time.Second)
		wire.latency = 75 * time.Millisecond
		w.stateRates(2 * time.Minute)
		before := wire.bytes[0]
		w.stateRates(20 * time.Minute)
		if idle := (wire.bytes[0] - before) / 1200; idle > 100 {
			t.Errorf("a line of %d B/s carries %d B/s, want at most 100", rate, idle)
		}
	}
}

func TestAllNodesLearnRoundTripsAndRates(t *testing.T) {
	w := apart(t, 3, 150*time.Millisecond, 6e6)
	a, b, c := w.nodes[0], w.nodes[1], w.nodes[2]
	if roundTrip, wide := a.core.Between(b.id, c.id); roundTrip.Round(10*time.Millisecond) != 150*time.Millisecond || !wide {
		t.Errorf("round trip %v, wide: %v", roundTrip, wide)
	}
	c.core.NoteRate(w.now, b.id, bandwidth.Rate{Bytes: 6e6})
	w.stateRates(5 * time.Second)
	for _, l := range a.core.Links() {
		want := bandwidth.Rate{Bytes: bandwidth.Wide, AtLeast: true}
		if l.From == b.name && l.To == c.name {
			want = bandwidth.Rate{Bytes: 6e6}
		}
		if l.Speed != want.Bytes || l.SpeedAtLeast != want.AtLeast || l.RTT < 150 || l.RTT > 155 {
			t.Errorf("%+v, want %+v", l, want)
		}
	}
	before := a.core.List(replicated.KindRates)
	w.stateRates(30 * time.Minute)
	for i, e := range a.core.List(replicated.KindRates) {
		if e.Version != before[i].Version {
			t.Errorf("an idle node has signed %d more versions", e.Version-before[i].Version)
		}
	}
}

func TestLargeMeshStatesRatesLessOften(t *testing.T) {
	for nodes, want := range map[int]struct{ least, most uint64 }{3: {20, 20}, 19: {3, 5}} {
		w := apart(t, nodes, 2*time.Millisecond, 6e6)
		a, b := w.nodes[0], w.nodes[1]
		ref := replicated.Ref{Owner: a.id, Kind: replicated.KindRates}
		before := a.core.table.entries.Get(ref).Version
		for i := range 20 {
			a.core.table.byID[b.id].link.gauge.in = bandwidth.Rate{Bytes: 1000 << i}
			w.stateRates(ratesEvery)
		}
		if got := a.core.table.entries.Get(ref).Version - before; got < want.least || got > want.most {
			t.Errorf("one of %d nodes has signed %d versions in 40 s, want %+v", nodes, got, want)
		}
	}
}

func TestNoticeDoesNotWaitOnALongLink(t *testing.T) {
	w := apart(t, 2, 600*time.Millisecond, 6e6)
	a, b := w.nodes[0], w.nodes[1]
	before := b.core.Counters().NoticesReceived
	a.save(zeroID)
	w.run(100 * time.Millisecond)
	a.save(zeroID)
	w.run(400 * time.Millisecond)
	if got := b.core.Counters().NoticesReceived - before; got != 2 {
		t.Errorf("%d notices have arrived, want 2", got)
	}
}

func TestLongPullLeavesAThinSource(t *testing.T) {
	thin, fast := bandwidth.Rate{Bytes: 64_000}, bandwidth.Rate{Bytes: 6e6}
	for name, c := range map[string]struct {
		commits, atOther uint64
		rate, ofOther    bandwidth.Rate
		otherIsSlow      bool
		leaves           bool
	}{
		"for an untried one":             {commits: 10_000, atOther: 10_000, rate: thin, leaves: true},
		"for a fast one":                 {commits: 10_000, atOther: 9_000, rate: thin, ofOther: fast, leaves: true},
		"not for one that is as thin":    {commits: 10_000, atOther: 10_000, rate: thin, ofOther: thin},
		"not for one that has little":    {commits: 10_000, atOther: 100, rate: thin},
		"not for one across a slow line": {commits: 10_000, atOther: 10_000, rate: thin, ofOther: fast, otherIsSlow: true},
		"not shortly before its end":     {commits: 100, atOther: 100, rate: thin},
		"not while its rate still grows": {commits: 10_000, atOther: 10_000, rate: bandwidth.Rate{Bytes: 64_000, AtLeast: true}},
	} {
		t.Run(name, func(t *testing.T) {
			w := restingTrio(t)
			core := w.nodes[0].core
			first, other := core.table.byID[w.nodes[1].id], core.table.byID[w.nodes[2].id]
			l := core.log(format.LogID{Node: first.id, Nonce: 7})
			first.holdsUpTo(l, c.commits)
			core.want(l)
			core.NoteRate(w.now, other.id, c.ofOther)
			other.holdsUpTo(l, c.atOther)
			other.link.slowThere = c.otherIsSlow
			core.NoteRate(w.now, first.id, c.rate)
			var out Outputs
			core.Take(&out)
			if left := len(out.Cancel) > 0; left != c.leaves || left != (core.pulls.source(l) == other) {
				t.Errorf("pulls %+v, cancelled %v", out.Pull, out.Cancel)
			}
		})
	}
}

// TestLongPullReturnsToAFastSource: what the fast source has sent is stored while an untried one proves to be thin.
func TestLongPullReturnsToAFastSource(t *testing.T) {
	for _, size := range []int{250, 10_000} {
		const commits, sent = 50_000, 8000
		w := restingTrio(t)
		core := w.nodes[0].core
		fast, thin := core.table.byID[w.nodes[1].id], core.table.byID[w.nodes[2].id]
		l := core.log(format.LogID{Node: fast.id, Nonce: 7})
		fast.holdsUpTo(l, commits)
		core.want(l)
		core.NoteRate(w.now, thin.id, bandwidth.Rate{})
		thin.holdsUpTo(l, commits)
		core.PullProgress(w.now, l.pull, sent*size)
		core.NoteRate(w.now, fast.id, bandwidth.Rate{Bytes: 2e6})
		if core.pulls.source(l) != thin {
			t.Fatal("the other holder is not tried")
		}

		core.PullProgress(w.now, l.pull, speedSize)
		l.held = sent
		core.PullProgress(w.now, l.pull, speedSize)
		core.NoteRate(w.now, thin.id, bandwidth.Rate{Bytes: 64_000})
		if core.pulls.source(l) != fast {
			t.Errorf("the pull stays at the thin source: commits of %d bytes seem to have %d", size, core.pulls.size)
		}
	}
}

func FuzzMeasurement(f *testing.F) {
	to := events.ShortID{1}
	f.Add(measurement{to, time.Second, bandwidth.Rate{Bytes: 5, AtLeast: true}, bandwidth.Rate{Bytes: 7}}.append(nil))
	f.Fuzz(func(t *testing.T, value []byte) {
		m := findMeasurement(value, to)
		m.roundTrip = min(m.roundTrip, time.Hour)
		if again := findMeasurement(m.append(nil), to); again != m || m.roundTrip < 0 || m.in.Bytes < 0 || m.out.Bytes < 0 {
			t.Errorf("%+v becomes %+v", m, again)
		}
	})
}

// TestLongPullSeeksAThirdSite: nodes that are all far apart have only the links that they need, until a pull is long.
func TestLongPullSeeksAThirdSite(t *testing.T) {
	for rate, want := range map[int]int{6e6: 1, 8000: 0} {
		w := apart(t, 3, 600*time.Millisecond, rate)
		leaf := slices.IndexFunc(w.nodes, func(n *simNode) bool { return len(n.core.Sources()) == 1 })
		if leaf < 0 {
			t.Fatal("all nodes are linked already")
		}
		core := w.nodes[leaf].core
		from := core.table.byID[core.Sources()[0].Node]
		l := core.log(format.LogID{Node: from.id, Nonce: 7})
		from.holdsUpTo(l, 10_000)
		core.want(l)
		for range 3 {
			core.NoteRate(w.now, from.id, bandwidth.Rate{Bytes: 64_000})
		}
		var out Outputs
		core.Take(&out)
		if len(out.Dial) != want {
			t.Errorf("at %d B/s: dials %+v, want %d", rate, out.Dial, want)
		}
	}
}

func TestEmptyFramesFollowANotice(t *testing.T) {
	for rate, want := range map[int]int{6e6: 1 + tailFrames, 8000: 1} {
		w := apart(t, 2, 600*time.Millisecond, rate)
		wire := w.pair(w.nodes[0], w.nodes[1])
		before := wire.frames
		w.nodes[0].save(zeroID)
		w.run(290 * time.Millisecond)
		if got := int(wire.frames - before); got != want {
			t.Errorf("at %d B/s: %d frames, want %d", rate, got, want)
		}
	}
}

func TestNoEmptyFramesOnALinkThatOnlySeemedLong(t *testing.T) {
	w := apart(t, 2, 600*time.Millisecond, 6e6)
	wire := w.pair(w.nodes[0], w.nodes[1])
	wire.latency = time.Millisecond
	w.nodes[0].save(zeroID)
	w.run(2 * time.Second)

	wire.latency = 300 * time.Millisecond // the neighbor is busy again
	before := wire.frames
	w.nodes[0].save(zeroID)
	w.run(290 * time.Millisecond)
	if got := wire.frames - before; got != 1 {
		t.Errorf("%d frames, want 1", got)
	}
}

func TestIdleThinLineIsNotTestedAgain(t *testing.T) {
	w := apart(t, 2, 600*time.Millisecond, 8000)
	wire := w.pair(w.nodes[0], w.nodes[1])
	before := wire.bytes[0]
	w.stateRates(10 * time.Minute)
	if idle := (wire.bytes[0] - before) / 600; idle > 20 {
		t.Errorf("it carries %d B/s", idle)
	}
}

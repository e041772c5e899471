package mesh

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
)

// wantQuiet checks what an idle line carries each way.
func (w *world) wantQuiet(t *testing.T, seed uint64, line *simLine) {
	t.Helper()
	w.run(3 * time.Minute)
	before := line.bytes
	w.run(3 * time.Minute)
	if idle := max(line.bytes[0]-before[0], line.bytes[1]-before[1]) / 180; idle > 100 {
		t.Errorf("seed %d: the idle line of %d B/s carries %d", seed, line.rate, idle)
	}
}

// stopEnd stops one end of the link between two sites.
func (w *world) stopEnd(seed uint64, bySite [][]*simNode) {
	for _, link := range w.linksAcross() {
		end := link.a
		if seed/2%2 == 1 && len(bySite[1]) > 1 {
			end = link.b
		}
		stop([]*simNode{end})
	}
}

//suite:sites
func TestStatedLineSlowsDown(t *testing.T) {
	eachShapeOf(t, statedSites, usualShapes(t), func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		w.wantLinksAcross(t, seed, 1)
		line := w.throttle(1, 250, 1540)
		w.run(w.between(0, 20*time.Second))
		figures.note(t, seed, "a save", w.crossing(running(bySite)...), 30*time.Second)
		w.wantQuiet(t, seed, line)
		w.wantLinksAcross(t, seed, 1)
	})
}

func TestJitterStaysWithinSite(t *testing.T) {
	w, bySite := statedSites(0, 2, 2)
	a, b, far := bySite[0][0], bySite[0][1], bySite[1][0]
	for _, latency := range []time.Duration{10 * time.Millisecond, 200 * time.Millisecond} {
		w.pair(a, b).latency = latency
		w.run(5 * time.Minute)
		here, there := a.core.LinkCost(a.id, b.id), far.core.LinkCost(a.id, b.id)
		if (here == there) != (latency > smallCost) {
			t.Errorf("a latency of %v costs %v here, and %v at the other site", latency, here, there)
		}
	}
}

func TestStatedLinkOutlastsAQueue(t *testing.T) {
	w, bySite := statedSites(0, 2, 2)
	line, dials := w.throttle(1, 250, 1540), w.dials
	for _, n := range running(bySite) {
		line.send(w.now, n, 6000) // other traffic, for 18 s
	}
	w.crossing(running(bySite)...)
	w.run(time.Minute)
	if w.dials != dials {
		t.Errorf("the link has ended, and %d dials have followed", w.dials-dials)
	}
}

// TestUnstatedLineStalls: the simulator shows what statements are for, even in a small mesh.
func TestUnstatedLineStalls(t *testing.T) {
	w, bySite := sites(1, 2, 2)
	w.run(settledTime)
	line := w.throttle(1, 250, 1540)
	w.run(20 * time.Second)
	if took := w.crossing(running(bySite)...); took < 30*time.Second || line.votes == 0 || line.repeated == 0 {
		t.Errorf("saves crossed in %v, beside %d packets of Raft and %d repeated ones", took, line.votes, line.repeated)
	}
}

//suite:sites
func TestStatedSiteBehindLine(t *testing.T) {
	eachShapeOf(t, statedSites, usualShapes(t), func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		line := w.coldStart(bySite, 1540)
		figures.note(t, seed, "start", w.crossing(running(bySite)...), 90*time.Second)
		w.wantQuiet(t, seed, line)
		w.wantLinksAcross(t, seed, 1)

		w.stopEnd(seed, bySite)
		figures.note(t, seed, "takeover", w.crossing(running(bySite)...), 90*time.Second)

		stop(w.nodes)
		w.run(time.Minute)
		w.startInTurn(w.nodes)
		figures.note(t, seed, "start of all", w.crossing(running(bySite)...), 90*time.Second)
	})
}

//suite:sites
func TestStatedSitesOnFastLine(t *testing.T) {
	eachShapeOf(t, statedSites, usualShapes(t), func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		line := w.throttle(1, 32_000, 1540)
		for _, lasts := range []time.Duration{15 * time.Second, 40 * time.Second, 3 * time.Minute} {
			lasts += w.between(0, 10*time.Second)
			w.block(func(a, b *simNode) bool { return a.site != b.site }, lasts)
			w.run(lasts)
			figures.note(t, seed, "healing", w.crossing(running(bySite)...), 20*time.Second)
			w.wantLinksAcross(t, seed, 1)
			w.run(10 * time.Second)
		}
		w.stopEnd(seed, bySite)
		figures.note(t, seed, "takeover", w.crossing(running(bySite)...), 15*time.Second)
		w.wantQuiet(t, seed, line)
		w.wantLinksAcross(t, seed, 1)
	})
}

//suite:sites
func TestStatedSiteBehindNAT(t *testing.T) {
	eachShapeOf(t, statedSites, [][]int{{2, 1}, {4, 1}}, func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		bySite[1][0].hidden = true
		w.coldStart(bySite, 1540)
		figures.note(t, seed, "start", w.crossing(running(bySite)...), 90*time.Second)
	})
}

//suite:sites
func TestThreeStatedSites(t *testing.T) {
	eachShapeOf(t, statedSites, [][]int{{2, 2, 2}, {4, 1, 1}}, func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		w.wantLinksAcross(t, seed, 3)
		w.coldStart(bySite, 1540)
		figures.note(t, seed, "start", w.crossing(running(bySite)...), 5*time.Minute)
		w.run(5 * time.Minute)
		if across := len(w.linksAcross()); across < 2 || across > 3 {
			t.Errorf("seed %d: %d links between three sites", seed, across)
		}
	})
}

// TestOneNameAcrossLine: a mistake of the operator costs time, but does not keep the line full.
//
//suite:sites
func TestOneNameAcrossLine(t *testing.T) {
	eachShapeOf(t, statedSites, [][]int{{4, 1}, {2, 2}}, func(t *testing.T, seed uint64, figures worst, w *world, bySite [][]*simNode) {
		restate(bySite[1], bySite[0][0].states)
		w.run(time.Minute)
		w.wantLinksAcross(t, seed, 4)
		w.coldStart(bySite, 1540)
		figures.note(t, seed, "start", w.crossing(running(bySite)...), 10*time.Minute)
	})
}

func restate(nodes []*simNode, site string) {
	stop(nodes)
	for _, n := range nodes {
		n.states = site
		n.start()
	}
}

func TestStatementOutlastsRestarts(t *testing.T) {
	w, bySite := statedSites(0, 2, 2)
	near, far := bySite[0][0], bySite[1][0]
	stop(w.nodes)
	near.start()
	w.run(2 * statementTime)
	if got := near.core.PathTo(far.id).Site; got != far.states {
		t.Errorf("a stopped node is at %q, want %q", got, far.states)
	}
}

func TestStatementIsTakenBack(t *testing.T) {
	w, _ := statedSites(0, 3, 2)
	for i := range w.nodes {
		restate(w.nodes[i:i+1], "")
		w.run(2 * time.Second)
	}
	w.run(5 * time.Second)
	for _, n := range w.nodes {
		if view := n.core.Sites(); len(view.Sites) > 0 {
			t.Errorf("%s sees %+v", n.name, view)
		}
	}
}

// TestStatementEndsAfterRollback: a node with an older release says nothing at all.
func TestStatementEndsAfterRollback(t *testing.T) {
	w, bySite := statedSites(0, 2, 2)
	far, unlinked := bySite[1][0], bySite[0][1]
	far.syncState()
	delete(far.disk.state, "known/"+far.id.String()+statedSuffix)
	restate([]*simNode{far}, "")
	w.pair(far, unlinked).exists = false
	for _, wait := range []time.Duration{2 * signCosts, statementTime} {
		w.run(wait)
		for _, n := range w.nodes {
			want := ""
			if n == unlinked && wait < statementTime {
				want = siteName(1)
			}
			if got := n.core.PathTo(far.id).Site; got != want {
				t.Errorf("after %v, %s has it at %q, want %q", wait, n.name, got, want)
			}
		}
	}
}

func TestInvalidStatementCountsAsNone(t *testing.T) {
	w, _ := statedSites(0, 2)
	a, b := w.nodes[0], w.nodes[1]
	if err := a.core.Set(w.now, replicated.KindSite, "", []byte("\x1b[2J")); err != nil {
		t.Fatal(err)
	}
	w.run(time.Second)
	if got := b.core.PathTo(a.id).Site; got != "" {
		t.Errorf("it is at %q", got)
	}
}

// TestSlowLinkWithinSiteStays: nodes that state one site never trim.
func TestSlowLinkWithinSiteStays(t *testing.T) {
	w, _ := statedSites(0, 3)
	far := w.nodes[2]
	for _, n := range w.nodes[:2] {
		w.pair(n, far).latency = time.Second
	}
	w.run(5 * time.Minute)
	if slices.ContainsFunc(w.nodes[:2], func(n *simNode) bool { return !far.core.Slow(n.id) }) {
		t.Errorf("want two slow links: %+v", far.core.Neighbors())
	}
}

func TestViewTellsStatedFromInferred(t *testing.T) {
	w, bySite := statedSites(0, 2, 2)
	check := func(when string, want ...api.Site) {
		t.Helper()
		if got := w.nodes[0].core.Sites(); !reflect.DeepEqual(got.Sites, want) || len(got.Lines) != 1 {
			t.Errorf("%s: %+v, want one line and %+v", when, got, want)
		}
	}
	here := api.Site{Name: siteName(0), Nodes: []string{"e1", "e2"}}
	there := api.Site{Name: siteName(1), Nodes: []string{"e3", "e4"}}
	check("on a fast line", here, there)

	restate(bySite[1][1:], "")
	w.run(time.Minute)
	check("beside a node without the flag",
		api.Site{Name: here.Name, Nodes: []string{"e1", "e2", "e4"}, Inferred: []string{"e4"}},
		api.Site{Name: there.Name, Nodes: []string{"e3"}})
	w.coldStart(bySite, 1540)
	w.run(10 * time.Minute)
	there.Slow, there.Inferred = true, []string{"e4"}
	check("on a slow line", here, there)
}

// TestEntriesReturnAfterUnban: a ban drops the entries of a node. Neighbors send them again, also those to which this
// node had once passed them on.
func TestEntriesReturnAfterUnban(t *testing.T) {
	w, _ := statedSites(0, 2, 1)
	link := w.linksAcross()[0]
	end, far := link.a, link.b
	stop([]*simNode{far})
	end.core.Ban(w.now, far.id)
	end.core.Admit(w.now, Member{far.id, end.id})
	w.flush(end)
	w.run(time.Minute)
	if got := end.core.PathTo(far.id).Site; got != far.states {
		t.Errorf("it is at %q, want %q", got, far.states)
	}
}

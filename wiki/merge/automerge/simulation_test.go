package automerge_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/wiki/page"
)

// Nodes edit a busy list in two of three rounds, and meet in random pairs. Neither hears of the other's merge before
// they part, as with a stick. Each field of an item has one node that edits it, so no edits clash, and the right page is
// known. Whoever edits a wrong page repairs it.
const (
	busyRounds = 12
	// idleRounds is how long merging may go on once all nodes have all edits. Then quietRounds must have no commit.
	idleRounds, quietRounds = 10, 10
)

type scenario struct {
	nodes, pages int
	unequal      bool // neighboring nodes merge differently
	renames      bool // in the middle of the busy rounds
	allCarry     bool // each node carries all edits that have missed the rename
	deletes      bool // after them, while the other nodes merge
	rightPercent int  // of the reads, at least
	wrongReads   int  // without a warning, at most; docs/internals/merge.md admits them
}

//suite:heavy
func TestSimulatedMeetings(t *testing.T) {
	for name, s := range map[string]scenario{
		"three nodes":         {nodes: 3, pages: testsize.Pick(t, 12, 100), rightPercent: 99},
		"five nodes":          {nodes: 5, pages: testsize.Pick(t, 3, 20), rightPercent: 98},
		"three unequal nodes": {nodes: 3, pages: testsize.Pick(t, 12, 100), unequal: true, rightPercent: 95},
		"five unequal nodes":  {nodes: 5, pages: testsize.Pick(t, 2, 20), unequal: true, rightPercent: 90},
		"a deletion":          {nodes: 3, pages: testsize.Pick(t, 8, 100), unequal: true, deletes: true, rightPercent: 95},
		"a rename":            {nodes: 3, pages: testsize.Pick(t, 8, 100), unequal: true, renames: true, rightPercent: 75, wrongReads: testsize.Pick(t, 0, 12)},
	} {
		t.Run(name, func(t *testing.T) {
			var got tally
			for seed := range s.pages {
				t.Run(fmt.Sprint(seed), func(t *testing.T) { newWorld(t, s, seed, &got).run() })
			}
			t.Logf("%d pages: %+v", s.pages, got)
			if got.wrong > s.wrongReads {
				t.Errorf("%d reads are wrong without a warning, want at most %d", got.wrong, s.wrongReads)
			}
			if 100*got.right < s.rightPercent*got.reads {
				t.Errorf("%d of %d reads are right, want %d %%", got.right, got.reads, s.rightPercent)
			}
		})
	}
}

// TestSimulatedCarriers keeps the reason why an edit that has missed a rename waits for its own node. If it fails, any
// node may carry.
//
//suite:heavy
func TestSimulatedCarriers(t *testing.T) {
	doubled := func(allCarry bool) int {
		var got tally
		s := scenario{nodes: 3, pages: testsize.Pick(t, 8, 100), unequal: true, renames: true, allCarry: allCarry}
		for seed := range s.pages {
			t.Run(fmt.Sprint(seed), func(t *testing.T) { newWorld(t, s, seed, &got).run() })
		}
		t.Logf("all carry: %v; %d pages: %+v", allCarry, s.pages, got)
		return got.doubled
	}
	if own, all := doubled(false), doubled(true); all <= own {
		t.Errorf("%d reads have a doubled item if all nodes carry, and %d if only the writer's does; want more", all, own)
	}
}

type tally struct{ edits, commits, reads, right, conflicts, warned, wrong, doubled, endsRight int }

type field int

const (
	section field = iota
	count
	tick
	fields
)

type place struct {
	item  int
	field field
}

type value struct{ round, is int }

// facts are what a node has heard of.
type facts map[place]value

func (f facts) learn(other facts) {
	for at, v := range other {
		if known, found := f[at]; !found || v.round > known.round {
			f[at] = v
		}
	}
}

var (
	things = strings.Fields("chairs tables lamps cups tents ropes maps pens bags mats pots nets keys caps tins jars bolts")
	rooms  = strings.Fields("hall yard school mill barn dock shed lab office garden kitchen")
)

func nameOf(item int) string { return things[item%len(things)] + " for the " + rooms[item%len(rooms)] }

// text returns the right page, with the items of each section in the order that they have in like.
func (f facts) text(like string) (text string) {
	for number, title := range []string{"## Wanted", "## Ordered", "## Here"} {
		_, old, _ := strings.Cut(like, title)
		old, _, _ = strings.Cut(old, "##")
		var items []int
		for at, v := range f {
			if at.field == section && v.is == number {
				items = append(items, at.item)
			}
		}
		position := func(item int) int { return strings.Index(old+nameOf(item), nameOf(item)) }
		slices.SortFunc(items, func(x, y int) int { return cmp.Or(position(x)-position(y), x-y) })
		text += title + "\n\n"
		for _, item := range items {
			text += fmt.Sprintf("- [%c] buy %s, we need %d\n", " x"[f[place{item, tick}].is], nameOf(item), f[place{item, count}].is+2)
		}
		text += "\n"
	}
	return text + "## End\n"
}

func (f facts) agreeWith(p *page.Page) bool {
	return p.Clean() && slices.Equal(strings.Fields(string(p.Text)), strings.Fields(f.text(string(p.Text))))
}

// world is one page at all nodes.
type world struct {
	scenario
	t      *testing.T
	random *rand.Rand
	tally  *tally
	mesh   []*node
	facts  []facts // of each node
	items  int
}

func newWorld(t *testing.T, s scenario, seed int, got *tally) *world {
	w := &world{scenario: s, t: t, random: rand.New(rand.NewPCG(uint64(seed), 1)), tally: got, items: 15}
	first := facts{}
	for item := range w.items {
		first[place{item, section}] = value{is: item / 5}
	}
	w.mesh = newMesh(t, s.nodes, first.text(""))
	for _, n := range w.mesh {
		n.mergesOtherwise = s.unequal
		if s.allCarry {
			n.carriesFor = w.mesh
		}
		w.facts = append(w.facts, maps.Clone(first))
	}
	return w
}

func (w *world) run() {
	for round := 1; round <= busyRounds; round++ {
		for _, n := range w.mesh {
			if w.random.IntN(100) < 66 && !awaitsLateEdit(n) {
				w.edit(n, round)
			}
		}
		if w.renames && round == busyRounds/2 {
			w.edit(w.mesh[0], round) // a page in conflict cannot be renamed
			w.mesh[0].rename()
		}
		for _, n := range w.meetInPairs() {
			w.judge(n)
		}
	}
	w.meet(w.mesh...)
	if w.deletes {
		w.mesh[0].delete()
	}
	for range idleRounds {
		w.meetInPairs()
	}
	atRest := w.tally.commits
	for range quietRounds {
		w.meetInPairs()
	}
	w.meet(w.mesh...)
	if late := w.tally.commits - atRest; late > 0 {
		w.t.Errorf("%d commits after %d idle rounds, want none", late, idleRounds)
	}
	w.judgeEnd(w.mesh[1])
}

// current returns the page under the name that a node knows.
func current(n *node) *page.Page {
	if renamed := n.read("Q"); renamed.Live {
		return renamed
	}
	return n.read("P")
}

// awaitsLateEdit reports whether an edit stands at the old name until its own node carries it. Nobody would type it again.
func awaitsLateEdit(n *node) bool { return n.read("Q").Live && n.read("P").Conflict }

func (w *world) edit(n *node, round int) {
	known := w.facts[n.id]
	for {
		at := place{w.random.IntN(w.items), field(w.random.IntN(int(fields) + 1))}
		if at.field == fields {
			known[place{w.items, section}] = value{round, w.random.IntN(3)}
			w.items++
			break
		}
		if _, exists := known[place{at.item, section}]; exists && (at.item+int(at.field))%w.nodes == n.id {
			known[at] = value{round, (known[at].is + 1) % [...]int{section: 3, count: 99, tick: 2}[at.field]}
			break
		}
	}
	p := current(n)
	n.write(p.Name, known.text(string(p.Text)))
	w.tally.edits++
}

func (w *world) meetInPairs() (met []*node) {
	for order := w.random.Perm(w.nodes); len(order) > 1; order = order[2:] {
		pair := []*node{w.mesh[order[0]], w.mesh[order[1]]}
		w.meet(pair...)
		met = append(met, pair...)
	}
	return met
}

func (w *world) meet(nodes ...*node) {
	exchange(nodes...)
	for _, n := range nodes {
		for _, other := range nodes {
			w.facts[n.id].learn(w.facts[other.id])
		}
		w.tally.commits += n.reconcile()
	}
}

func (w *world) judge(n *node) {
	w.tally.reads++
	if w.doublesAnItem(current(n)) {
		w.tally.doubled++
	}
	switch p := current(n); {
	case w.facts[n.id].agreeWith(p):
		w.tally.right++
	case p.Conflict || awaitsLateEdit(n):
		w.tally.conflicts++
	case len(p.Warnings) > 0:
		w.tally.warned++
	default:
		w.tally.wrong++
		w.t.Logf("%s shows %d heads without a warning as\n%s\nwant\n%s", n.Name(), len(p.Heads), p.Text, w.facts[n.id].text(string(p.Text)))
	}
}

func (w *world) doublesAnItem(p *page.Page) bool {
	for item := range w.items {
		if p.Clean() && strings.Count(string(p.Text), "buy "+nameOf(item)+",") > 1 {
			return true
		}
	}
	return false
}

func (w *world) judgeEnd(n *node) {
	if w.deletes || w.renames {
		n.want("P", "")
	}
	if w.deletes {
		_, err := n.pages.Restore(w.t.Context(), page.Edit{Name: "P"})
		check(w.t, err)
	}
	w.judge(n)
	if w.facts[n.id].agreeWith(current(n)) {
		w.tally.endsRight++
	}
}

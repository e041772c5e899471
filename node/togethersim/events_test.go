package togethersim

import (
	"math/rand/v2"
	"slices"

	"github.com/erwik/erwik/team/together/session"
)

type kind int

const (
	write kind = iota
	send
	follow
	hear
	save
	catchUp
	replicate
	outside
	resolve
	meet
	cutLink
	cutTab
	heal
	crash
	wipe
	takeOver
	kinds

	// These are never drawn.
	killHost
	cutHostOff
	deliverAll
)

// event happens to the nodes a and b, or to the tab a.
type event struct {
	kind         kind
	a, b, random int
}

type weights [kinds]int

func (ws weights) draw(r *rand.Rand, count int) (events []event) {
	var bag []kind
	for k, weight := range ws {
		bag = append(bag, slices.Repeat([]kind{kind(k)}, weight)...)
	}
	for range count {
		events = append(events, event{bag[r.IntN(len(bag))], r.IntN(15), r.IntN(15), r.IntN(1 << 20)})
	}
	return events
}

// storm has late answers, cuts, crashes, lost journals, takeovers and outside saves.
func storm(r *rand.Rand) []event {
	return weights{
		write: 30, send: 40, follow: 30, hear: 40, save: 6, catchUp: 10, replicate: 20, outside: 3, resolve: 2,
		meet: 10, cutLink: 2, cutTab: 1, heal: 8, crash: 1, wipe: 1, takeOver: 6,
	}.draw(r, 400)
}

// oneFault has one takeover. If it is calm, no change is under way at the fault.
func oneFault(r *rand.Rand, fault kind, calm bool) []event {
	busy := weights{write: 15, send: 40, follow: 30, hear: 40, save: 1, catchUp: 10, replicate: 20, meet: 10}
	events := busy.draw(r, 200)
	if calm {
		events = append(events, event{kind: deliverAll})
	}
	return slices.Concat(events, []event{{kind: fault}}, busy.draw(r, 30), []event{{kind: takeOver}}, busy.draw(r, 200))
}

func (w *world) play(events []event) {
	for _, e := range events {
		commits, moves := len(w.all.commits), w.moves
		w.do(e)
		if len(w.all.commits) != commits || w.moves != moves && e.kind != hear {
			w.watch()
		}
	}
}

func (w *world) do(e event) {
	n, t := w.nodes[e.a%3], w.tabs[e.a%5]
	switch e.kind {
	case write:
		if changes := w.edit(t.text(), e.random); changes != nil {
			t.unconfirmed = append(t.unconfirmed, changes)
			w.say("%s at node %d writes: %q", t.id, t.node.id, t.text())
		}
	case send:
		w.send(t)
	case hear:
		w.hear(t)
	case cutLink:
		w.cut[1+e.a%3], w.cut[1+e.b%3] = true, true
	case cutTab:
		t.cut = true
	case heal:
		n.down, t.cut, w.cut[1+e.b%3] = false, false, false
	case takeOver:
		w.takeOver(t)
	case killHost:
		w.nodes[0].down = true
	case cutHostOff:
		w.cut[1], w.cut[2] = true, true
	case deliverAll:
		w.settle(false)
	default:
		if !n.down {
			w.doAtNode(n, e)
		}
	}
}

func (w *world) doAtNode(n *node, e event) {
	switch host := w.hostOf(n); {
	case e.kind == follow && host != nil:
		w.follow(n, host, 1+e.random%8)
	case e.kind == save && n.hosts():
		w.save(n)
	case e.kind == catchUp && n.hosts():
		w.catchUp(n)
	case e.kind == replicate:
		w.replicate(n, w.nodes[e.b%3], e.random)
	case e.kind == outside:
		w.editOutside(n, e.random)
	case e.kind == resolve:
		w.resolveConflict(n)
	case e.kind == meet:
		w.meet(n)
	case e.kind == crash || e.kind == wipe:
		w.crash(n, e)
	}
}

// replicate copies one head, or an older commit, with its ancestors.
func (w *world) replicate(to, from *node, random int) {
	h := w.all.commits[len(w.all.commits)-1-random/2%len(w.all.commits)].Hash
	if random%2 == 0 || !from.store.has[h] {
		h = from.store.heads[random/2%len(from.store.heads)].Hash
	}
	if w.reaches(to, from) && !to.store.has[h] {
		to.store.receive(h)
		w.moves++
		w.say("node %d gets commit %d", to.id, w.all.index[h])
	}
}

// crash stops a node. Only a host has a journal.
func (w *world) crash(n *node, e event) {
	if n.hosts() && e.random%4 == 0 { // between a commit and its entry
		check(session.Restore(n.log.Snapshot(0)).Save(w.ctx, n.pages, session.Saving{}))
	}
	if e.kind == wipe || !n.hosts() {
		w.saw["a lost journal"] = w.saw["a lost journal"] || n.hosts()
		n.log = nil
	}
	n.down = true
	w.say("node %d crashes; it keeps its log: %v", n.id, n.log != nil)
}

// settle delivers all that can be delivered. At the end of a run it heals everything first, and saves.
func (w *world) settle(end bool) {
	if end {
		w.say("all heals")
		w.cut = [4]bool{}
		for _, t := range w.tabs {
			t.cut, t.node.down = false, false
		}
	}
	for round, quiet := 0, 0; quiet < 2; round++ {
		if round > 200 {
			panic("it does not settle")
		}
		before := w.moves + len(w.all.commits)
		w.deliver(end)
		for _, n := range w.nodes {
			if n.hosts() {
				w.catchUp(n)
			}
			if n.hosts() && end && quiet > 0 {
				w.save(n)
			}
		}
		w.watch()
		if quiet++; w.moves+len(w.all.commits) != before {
			quiet = 0
		}
	}
}

func (w *world) deliver(takesOver bool) {
	for _, n := range w.nodes {
		w.meet(n)
		for _, m := range w.nodes {
			if had := len(n.store.has); w.reaches(n, m) {
				n.store.receive(m.store.headHashes()...)
				w.moves += len(n.store.has) - had
			}
		}
	}
	for _, t := range w.tabs {
		if takesOver {
			w.takeOver(t)
		}
		if host := w.hostOf(t.node); host != nil {
			w.follow(t.node, host, session.MaxRecent)
		}
		w.hear(t)
		w.send(t)
	}
}

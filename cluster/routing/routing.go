// Package routing finds the fastest paths in a mesh, and plans who notifies whom. All
// functions are pure. Nodes are small numbers, see [events.Set].
//
// source.go ranks the neighbors from which commits and files could be fetched.
package routing

import (
	"container/heap"
	"math"
	"slices"
	"time"

	"github.com/erwik/erwik/events"
)

// Slow is the cost from which on a link is slow.
const Slow = 500 * time.Millisecond

// Far is the cost of a path that does not exist.
const Far = time.Duration(math.MaxInt64)

// Graph holds the links between nodes.
type Graph struct{ links [][]link }

type link struct {
	to   int
	cost time.Duration
}

// NewGraph returns a graph of n nodes without links.
func NewGraph(n int) *Graph { return &Graph{links: make([][]link, n)} }

// Link adds a link, which costs the same in both directions.
func (g *Graph) Link(a, b int, cost time.Duration) {
	g.links[a] = append(g.links[a], link{b, cost})
	g.links[b] = append(g.links[b], link{a, cost})
}

// Cost returns the cost of a link, or Far.
func (g *Graph) Cost(a, b int) time.Duration {
	for _, l := range g.links[a] {
		if l.to == b {
			return l.cost
		}
	}
	return Far
}

// Paths are the fastest paths from one node. Dijkstra, "A note on two problems in connexion
// with graphs", 1959.
type Paths struct {
	Self   int
	Cost   []time.Duration // Far: no path leads there
	Before []int           // the node before the last one of the path; -1: none
	Order  []int           // reachable nodes, the nearest first
	Near   events.Set      // reachable over fast links alone
	direct []time.Duration // costs of own links
}

// From returns the paths from a node. Of equal paths, the one with the lower node before the
// end counts.
func (g *Graph) From(self int) *Paths {
	n := len(g.links)
	p := &Paths{Self: self, Cost: make([]time.Duration, n), Before: make([]int, n), direct: make([]time.Duration, n)}
	for v := range n {
		p.Cost[v], p.Before[v], p.direct[v] = Far, -1, Far
	}
	for _, l := range g.links[self] {
		p.direct[l.to] = l.cost
	}
	p.Cost[self], p.Before[self] = 0, self
	var done events.Set
	for next := (steps{{0, self}}); len(next) > 0; {
		u := heap.Pop(&next).(step).to
		if done.Has(u) {
			continue
		}
		done.Add(u)
		p.Order = append(p.Order, u)
		for _, l := range g.links[u] {
			if cost := p.Cost[u] + l.cost; cost < p.Cost[l.to] || cost == p.Cost[l.to] && !done.Has(l.to) && u < p.Before[l.to] {
				p.Cost[l.to], p.Before[l.to] = cost, u
				heap.Push(&next, step{cost, l.to})
			}
		}
	}
	p.Near.Add(self)
	for queue := []int{self}; len(queue) > 0; queue = queue[1:] {
		for _, l := range g.links[queue[0]] {
			if l.cost < Slow && !p.Near.Has(l.to) {
				p.Near.Add(l.to)
				queue = append(queue, l.to)
			}
		}
	}
	return p
}

type step struct {
	cost time.Duration
	to   int
}

type steps []step

func (s steps) Len() int { return len(s) }
func (s steps) Less(i, j int) bool {
	return s[i].cost < s[j].cost || s[i].cost == s[j].cost && s[i].to < s[j].to
}
func (s steps) Swap(i, j int) { s[i], s[j] = s[j], s[i] }
func (s *steps) Push(x any)   { *s = append(*s, x.(step)) }
func (s *steps) Pop() any {
	last := (*s)[len(*s)-1]
	*s = (*s)[:len(*s)-1]
	return last
}

// Copy is one copy of a notice.
type Copy struct {
	To   int
	Open events.Set // the nodes that the receiver must notify
}

// Plan says who notifies some nodes: this node, if it has a link to them, or the first relay
// on the path there. A relay must be 1.5 times as fast as the own link. No path leads to the
// nodes in lost.
func (p *Paths) Plan(notify events.Set) (copies []Copy, lost events.Set) {
	lost = notify
	via := make([]int, len(p.Cost))
	at := map[int]int{}
	for _, v := range p.Order {
		lost.Remove(v)
		if v == p.Self {
			continue
		}
		if via[v] = via[p.Before[v]]; p.Before[v] == p.Self || p.direct[v] < Far && 2*p.direct[v] < 3*p.Cost[v] {
			via[v] = v
		}
		if !notify.Has(v) {
			continue
		}
		i, known := at[via[v]]
		if !known {
			i = len(copies)
			at[via[v]] = i
			copies = append(copies, Copy{To: via[v]})
		}
		if via[v] != v {
			copies[i].Open.Add(v)
		}
	}
	return copies, lost
}

// To returns the path to v, without this node; nil if there is none.
func (p *Paths) To(v int) (path []int) {
	if p.Cost[v] == Far {
		return nil
	}
	for ; v != p.Self; v = p.Before[v] {
		path = append(path, v)
	}
	slices.Reverse(path)
	return path
}

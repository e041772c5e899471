package mesh

import (
	"fmt"
	"slices"
	"time"
)

// simLine is a token bucket with an unlimited queue in each direction, which all pairs between a site and the rest share.
type simLine struct {
	site        int
	rate, burst int64 // bytes a second; bytes
	// by direction: 0 = out of the site, 1 = into it
	paid  [2]Time // when the bucket will be full again
	bytes [2]int64

	votes, repeated int // packets
}

// send returns when a packet has left the queue.
func (l *simLine) send(now Time, from *simNode, bytes int) Time {
	d := 0
	if from.site != l.site {
		d = 1
	}
	timeOf := func(bytes int64) time.Duration { return time.Duration(bytes * int64(time.Second) / l.rate) }
	l.bytes[d] += int64(bytes)
	l.paid[d] = max(now, l.paid[d]).Add(timeOf(int64(bytes)))
	return max(now, l.paid[d].Add(-timeOf(l.burst)))
}

// throttle puts a site behind a line. Of two lines between a pair, the later one counts.
func (w *world) throttle(site int, rate, burst int64) *simLine {
	line := &simLine{site: site, rate: rate, burst: burst}
	for p := range w.allPairs {
		if (p.a.site == site) != (p.b.site == site) {
			p.line, p.rate = line, rate
		}
	}
	return line
}

func (w *world) allPairs(yield func(*wirePair) bool) {
	for i, row := range w.pairs {
		for _, p := range row[i+1:] {
			if !yield(p) {
				return
			}
		}
	}
}

// sites returns a full, fast mesh at rest whose nodes stand at sites of some sizes.
func sites(seed uint64, sizes ...int) (w *world, bySite [][]*simNode) {
	w, bySite = wiredSites(seed, sizes)
	w.assemble()
	w.run(20 * time.Second)
	return w, bySite
}

// wiredSites returns the nodes and wires of sites, and starts no node.
func wiredSites(seed uint64, sizes []int) (w *world, bySite [][]*simNode) {
	w = newWorld(seed)
	w.unchecked = true
	bySite = make([][]*simNode, len(sizes))
	for site, size := range sizes {
		for range size {
			n := w.addNode(fmt.Sprint("e", len(w.nodes)+1))
			n.site, bySite[site] = site, append(bySite[site], n)
		}
	}
	for p := range w.allPairs {
		p.exists, p.latency, p.built, p.rate = true, 200*time.Microsecond, 200*time.Microsecond, 100<<20
	}
	w.beginVotes()
	return w, bySite
}

func stop(nodes []*simNode) {
	for _, n := range nodes {
		n.syncState()
		n.crash()
	}
}

// startInTurn starts nodes with short pauses.
func (w *world) startInTurn(nodes []*simNode) {
	for _, n := range nodes {
		n.start()
		w.run(w.between(0, 300*time.Millisecond))
	}
}

// crossing saves on some nodes, and returns the time until all running ones have these saves.
func (w *world) crossing(savers ...*simNode) time.Duration {
	began := w.now
	var saves []*simCommit
	for _, n := range savers {
		saves = append(saves, n.save(zeroID))
	}
	w.until(30*time.Minute, 100*time.Millisecond, func() bool {
		return !slices.ContainsFunc(w.nodes, func(n *simNode) bool {
			return n.up && slices.ContainsFunc(saves, func(c *simCommit) bool { return !n.disk.has[c] })
		})
	})
	return w.now.Sub(began)
}

// linksAcross returns the links between sites.
func (w *world) linksAcross() (across []*wirePair) {
	for p := range w.allPairs {
		if p.up && p.a.site != p.b.site {
			across = append(across, p)
		}
	}
	return across
}

// running returns the last running node of each site.
func running(bySite [][]*simNode) (savers []*simNode) {
	for _, site := range bySite {
		for _, n := range slices.Backward(site) {
			if n.up {
				savers = append(savers, n)
				break
			}
		}
	}
	return savers
}

// survivesLine reports whether a line of 2,000 bit/s carries all that a seed does.
func (s swarm) survivesLine() bool { return s.nodes <= 10 && !s.twin && !s.manyLogs }

// splitSites moves some of the last nodes to a second site.
func (w *world) splitSites() {
	for _, n := range w.nodes[1+w.rng.IntN(len(w.nodes)-1):] {
		n.site = 1
	}
	w.beginVotes()
}

// shareLine puts the second site behind one line of 2,000 to 8,000 bit/s.
func (w *world) shareLine() {
	w.throttle(1, 250*(1+w.rng.Int64N(4)), 1540<<w.rng.IntN(3))
}

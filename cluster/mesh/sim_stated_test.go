package mesh

import (
	"fmt"
	"math/rand/v2"
)

// stating says which nodes of a seed state a site.
type stating int

const (
	noneState stating = iota
	allState
	someState // and one states a wrong site
)

func siteName(site int) string { return fmt.Sprint("site ", site) }

// stateSites sets what the nodes state from their next start. Without a line, the sites are arbitrary: they need
// not fit the wires.
func (w *world) stateSites(s swarm, random *rand.Rand) {
	if s.stating == noneState {
		return
	}
	count := 1 + random.IntN(3)
	for i, n := range w.nodes {
		switch {
		case s.line:
			n.states = siteName(n.site)
		case s.shape == 3:
			n.states = siteName(i % 2)
		default:
			n.states = siteName(i * count / len(w.nodes))
		}
	}
	if s.stating == allState {
		return
	}
	wrong := w.nodes[random.IntN(len(w.nodes))]
	for _, n := range w.nodes {
		switch {
		case n == wrong && n.states == siteName(0):
			n.states = siteName(1)
		case n == wrong:
			n.states = siteName(0)
		case random.IntN(3) == 0:
			n.states = ""
		}
	}
}

// statedSites is sites for nodes that state where they stand.
func statedSites(seed uint64, sizes ...int) (*world, [][]*simNode) {
	w, bySite := wiredSites(seed, sizes)
	for _, n := range w.nodes {
		n.states = siteName((n.site + int(seed)) % len(sizes)) // the names decide who dials first
	}
	w.assemble()
	w.run(2 * surplusAge)
	return w, bySite
}

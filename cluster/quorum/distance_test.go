package quorum

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/storage"
)

// cities is a mesh whose nodes are named by letters.
type cities struct {
	Mesh
	roundTrip                  time.Duration
	together, thin, unmeasured string // nodes
	stated                     bool   // each node states a site of its own
}

func among(names string, id storage.NodeID) bool { return strings.IndexByte(names, id[0]) >= 0 }

func (c cities) LinkCost(a, b storage.NodeID) time.Duration {
	if among(c.together, a) && among(c.together, b) {
		return time.Millisecond
	}
	return c.roundTrip / 2
}

func (c cities) Between(a, b storage.NodeID) (time.Duration, bool) {
	if among(c.unmeasured, a) || among(c.unmeasured, b) {
		return 0, false
	}
	return 2 * c.LinkCost(a, b), !among(c.thin, a) && !among(c.thin, b)
}

func (c cities) PathTo(node storage.NodeID) mesh.Path {
	if c.stated {
		return mesh.Path{Next: node, Site: string(node[:1])}
	}
	return mesh.Path{Next: node}
}

func TestDistantVoters(t *testing.T) {
	nodes := func(names string) (all []storage.NodeID) {
		for _, r := range names {
			all = append(all, storage.NodeID{byte(r)})
		}
		return all
	}
	const far = 150 * time.Millisecond
	for name, c := range map[string]struct {
		mesh                        cities
		voting, present, away, want string
	}{
		"three cities":                 {cities{roundTrip: far}, "a", "abc", "", "abc"},
		"at the limit":                 {cities{roundTrip: 302 * time.Millisecond}, "a", "abc", "", "abc"},
		"beyond it":                    {cities{roundTrip: 400 * time.Millisecond}, "a", "abc", "", "a"},
		"two and one":                  {cities{roundTrip: far, together: "ab"}, "a", "abc", "", "abc"},
		"a thin line":                  {cities{roundTrip: far, thin: "c"}, "a", "abc", "", "a"},
		"no measurement yet":           {cities{roundTrip: far, unmeasured: "c"}, "a", "abc", "", "a"},
		"stated sites":                 {cities{roundTrip: far, stated: true}, "a", "abc", "", "a"},
		"three are near":               {cities{roundTrip: far, together: "ade"}, "a", "abcde", "", "ade"},
		"near ones replace far ones":   {cities{roundTrip: far, together: "ade"}, "abc", "abcde", "", "ade"},
		"voters outlast their figures": {cities{roundTrip: far, thin: "c"}, "abc", "abc", "", "abc"},
		"two of five have just left":   {cities{roundTrip: far}, "abcde", "abcde", "bc", "abcde"},
		"a fourth city steps in":       {cities{roundTrip: far}, "abc", "abd", "c", "abd"},
	} {
		q := &Quorum{self: storage.NodeID{'a'}, cfg: Config{Mesh: c.mesh, Paths: c.mesh, Links: c.mesh}}
		got := q.chooseVoters(nodes(c.voting), nodes(c.present), without(nodes(c.present), nodes(c.away)))
		slices.SortFunc(got, storage.NodeID.Compare)
		if !slices.Equal(got, nodes(c.want)) {
			t.Errorf("%s: %d chosen, want %s", name, len(got), c.want)
		}
	}
}

// congested is the mesh of a, b and c after a congestion: all its links cost as much as slow lines.
type congested struct {
	cities
	relayed bool // the link between a and c is closed, and b lies between them
}

func (c congested) LinkCost(a, b storage.NodeID) time.Duration {
	if c.relayed && among("ac", a) && among("ac", b) {
		return routing.Far
	}
	return 5 * time.Second
}

func (c congested) PathTo(node storage.NodeID) mesh.Path {
	if c.relayed && among("c", node) {
		return mesh.Path{Next: storage.NodeID{'b'}, Distant: true}
	}
	return mesh.Path{Next: node, Linked: true, Distant: true}
}

func TestVotesGoByRoundTripAndRate(t *testing.T) {
	far := cities{roundTrip: 150 * time.Millisecond}
	for name, c := range map[string]struct {
		mesh            congested
		stays, isChosen bool // the node c, as a voter under the leader a
	}{
		"a wide link":          {congested{cities: far}, true, true},
		"a thin line":          {congested{cities: cities{roundTrip: far.roundTrip, thin: "c"}}, false, false},
		"a satellite":          {congested{cities: cities{roundTrip: 600 * time.Millisecond}}, false, false},
		"a relay":              {congested{cities: far, relayed: true}, true, false},
		"a thin line after it": {congested{cities: cities{roundTrip: far.roundTrip, thin: "c"}, relayed: true}, false, false},
		"a long way round":     {congested{cities: cities{roundTrip: 200 * time.Millisecond}, relayed: true}, false, false},
	} {
		q := &Quorum{self: storage.NodeID{'a'}, cfg: Config{Mesh: c.mesh, Paths: c.mesh, Links: c.mesh}}
		stays, isChosen := q.hasWidePath(storage.NodeID{'c'}), q.canVoteAcross(q.self, storage.NodeID{'c'})
		if stays != c.stays || isChosen != c.isChosen {
			t.Errorf("%s: stays: %v, is chosen: %v; want %v and %v", name, stays, isChosen, c.stays, c.isChosen)
		}
	}
}

package storage

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/format"
)

// judgeAsReleased is the rule of release 0.7.0. It returns the cut-offs of the banned nodes, and the bans that count.
func judgeAsReleased(t *testing.T, m *membership) (found map[NodeID]revocation, counting map[Hash]bool) {
	rank := func(node NodeID) int { return len(m.graph.sponsorChain(node)) }
	bans := slices.SortedFunc(slices.Values(m.bans), func(a, b ban) int {
		return cmp.Or(cmp.Compare(rank(a.signer()), rank(b.signer())), a.signer().Compare(b.signer()), a.commit.Hash.Compare(b.commit.Hash))
	})
	discarded := make(map[Hash]bool)
	for {
		found, counting = make(map[NodeID]revocation), make(map[Hash]bool)
		for _, b := range bans {
			lifts := func(u unban) bool {
				by := u.commit.Log.Node
				isEntitled := by == b.signer() || rank(by) < rank(b.signer())
				return slices.Contains(u.Bans, b.commit.Hash) && !discarded[u.commit.Hash] && !found[by].banned && isEntitled
			}
			namesSponsor := slices.Contains(m.graph.sponsorChain(b.signer()), b.Node)
			if discarded[b.commit.Hash] || b.Node == m.self || namesSponsor || found[b.signer()].banned || slices.ContainsFunc(m.unbans, lifts) {
				continue
			}
			ends, err := m.banReach(b)
			noError(t, err)
			if earlier, twice := found[b.Node]; twice {
				ends = lowerEnds(ends, earlier.upTo)
			}
			found[b.Node], counting[b.commit.Hash] = revocation{ends, true}, true
		}
		members, err := m.validMembers(m.self, found)
		noError(t, err)
		before := len(discarded)
		for _, b := range bans {
			if counting[b.commit.Hash] && !members[b.signer()] {
				discarded[b.commit.Hash] = true
			}
		}
		for _, u := range m.unbans {
			if !members[u.commit.Log.Node] {
				discarded[u.commit.Hash] = true
			}
		}
		if len(discarded) == before {
			return found, counting
		}
	}
}

// TestUnmarkedBansKeepTheirMeaning lets the nodes of random trees sign any unmarked bans and unbans, also void ones.
func TestUnmarkedBansKeepTheirMeaning(t *testing.T) {
	var counted, void int
	for seed := range uint64(testsize.Pick(t, 8, 300)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 4))
			nodes := []*Store{newStore(t, "n0"), newStore(t, "n1")}
			join(t, nodes[1], nodes[0])
			var signed []format.Unban
			for range 20 {
				s, other := nodes[rng.IntN(len(nodes))], nodes[rng.IntN(len(nodes))]
				switch step := rng.IntN(10); {
				case step < 3 && len(nodes) < 6:
					nodes = append(nodes, newStore(t, fmt.Sprint("n", len(nodes))))
					join(t, nodes[len(nodes)-1], s)
				case step < 6 && s != other:
					signed = append(signed, format.Unban{Node: other.Node(), Bans: []Hash{mustSignBan(t, s, other.Node(), false)}})
				case step == 6 && len(signed) > 0:
					u := signed[rng.IntN(len(signed))]
					mustSave(t, s, Draft{Kind: KindUnban, Path: format.BanPath(u.Node), Content: u.Encode(), Author: Ident{Name: "n"}})
				default:
					settle(t, s, other)
				}
			}
			settle(t, nodes...)
			for _, s := range nodes {
				s.mu.Lock()
				defer s.mu.Unlock()
				want, counting := judgeAsReleased(t, s.members)
				got, err := s.members.judgeAs(s.self, s.members.bans).decide()
				noError(t, err)
				if !maps.EqualFunc(got.found, want, revocation.equal) {
					t.Errorf("%s has the cut-offs %v, want %v", s.Name(), got.found, want)
				}
				for _, b := range s.members.bans {
					if got.counts(b) != counting[b.commit.Hash] {
						t.Errorf("%s: whether the ban %s counts has changed", s.Name(), b.commit.Hash)
					}
				}
				counted += len(counting)
				void += len(s.members.bans) - len(counting)
			}
		})
	}
	if counted < 10 || void < 10 {
		t.Errorf("%d bans count, and %d are void: the test is too weak", counted, void)
	}
}

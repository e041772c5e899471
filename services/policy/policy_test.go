package policy

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// In these tests, a letter stands for a node.
func keyOf(node byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{node}, ed25519.SeedSize))
}

func idOf(node byte) storage.NodeID { return storage.NodeID(keyOf(node).Public().(ed25519.PublicKey)) }

func ids(nodes string) []storage.NodeID { return api.Map([]byte(nodes), idOf) }

func (all ballots) vote(p proposal, nodes string) {
	for _, node := range []byte(nodes) {
		signature := ed25519.Sign(keyOf(node), approvalOf(p.hash()))
		all.add(ballot{proposal: p, Approvals: map[storage.NodeID][]byte{idOf(node): signature, idOf('b'): signature}})
	}
}

// TestMinorityChangesNothing also has every voter forge the approval of b.
func TestMinorityChangesNothing(t *testing.T) {
	all, members := ballots{}, "abc"
	want := func(when, observers, id string) {
		t.Helper()
		for _, node := range ids(observers) {
			if got := (&state{chain: all.chain(node, ids(members))}).current().id; got != id {
				t.Fatalf("%s: the policy is %q, want %q", when, got, id)
			}
		}
	}
	for i := range 10 { // some have the lowest hash
		all.vote(proposal{Revision: fmt.Sprint(i), Founders: ids("c"), Electorate: ids("c")}, "c")
	}
	first := proposal{Founders: ids("abc"), Electorate: ids("abc")}
	all.vote(first, "ac")
	want("a founder is missing", "ab", "")
	all.vote(first, "b")
	members = "abcd"
	want("all have approved, and d has joined", "abd", first.hash())

	members = "abcdvwxyz"
	coup := proposal{Predecessor: first.hash(), Electorate: ids("c")}
	all.vote(coup, "cvwxyz")
	all.vote(proposal{Founders: ids("cvwxyz")}, "cvwxyz")
	want("c has invited its friends", "ab", first.hash())

	rival := proposal{Predecessor: first.hash(), Electorate: ids("ab")}
	all.vote(rival, "ab")
	want("a majority", "ab", rival.hash())
	all.vote(coup, "a")
	want("two majorities", "ab", min(rival.hash(), coup.hash()))
}

// returning is a policy whose functions all have one result.
func returning(result string, runs *int) *Policy {
	p := &Policy{}
	p.state.Store(&state{engine: newEngine(proposal{Script: "script"}, func(string, string, []byte) ([]byte, error) {
		*runs++
		return []byte(result), nil
	}, slog.New(slog.DiscardHandler))})
	return p
}

var candidates = api.Candidates{Hosts: []api.RankedHost{{ID: "a"}, {ID: "b"}, {ID: "c"}}}

func TestFunctionsRunOncePerInput(t *testing.T) {
	runs := 0
	p := returning(`[{"id": "c"}]`, &runs)
	for range 3 {
		if order := p.Rank(candidates); !slices.Equal(order, []int{2, 0, 1}) || runs != 1 {
			t.Fatal(order, runs)
		}
	}
}

func TestInvalidResultsFallBack(t *testing.T) {
	for _, result := range []string{
		`null`, `-1`, `1e30`, `"2"`, `{}`, `[{"id": "x"}]`, `[{"id": "b"}, {"id": "b"}]`,
		`{"address": 1, "total": 1, "tiers": [{"name": "all", "rate": 5}]}`,
	} {
		runs := 0
		p := returning(result, &runs)
		for used, price := range []int64{1, 3, 10} {
			if p.Rate(api.Capacity{Offered: 2, Used: used}).Price != price || !reflect.DeepEqual(p.Tiers(), BuiltinTiers()) ||
				!slices.Equal(p.Rank(candidates), []int{0, 1, 2}) {
				t.Errorf("%s was used", result)
			}
		}
		if runs != 3 || len(p.Findings()) != 3 {
			t.Errorf("%s: %d runs, %v", result, runs, p.Findings())
		}
	}
}

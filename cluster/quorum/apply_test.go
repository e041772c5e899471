package quorum

import (
	"testing"

	"github.com/erwik/erwik/storage"
)

// subset returns the leader, and those of five other nodes whose bits are set.
func subset(bits int) []storage.NodeID {
	nodes := []storage.NodeID{{0xff}}
	for i := range 5 {
		if bits>>i&1 == 1 {
			nodes = append(nodes, storage.NodeID{byte(i + 1)})
		}
	}
	return nodes
}

// TestRemovalsKeepAMajority tries all sets of voters, of wanted ones and of able ones, and so all orders of ids.
func TestRemovalsKeepAMajority(t *testing.T) {
	for bits := range 1 << 15 {
		voting, wanted, able := subset(bits), subset(bits&(bits>>5)), subset(bits>>10)
		works := func(voters []storage.NodeID) bool { return 2*len(without(voters, able)) < len(voters) }
		order := removals(voting, wanted, able)
		for i := range order {
			if !works(without(voting, order[:i+1])) {
				t.Fatalf("%015b: no majority after removal %d", bits, i+1)
			}
		}
		if len(without(wanted, order)) != len(wanted) {
			t.Fatalf("%015b: a wanted voter goes", bits)
		}
		if works(voting) && works(wanted) && len(voting)-len(order) != len(wanted) {
			t.Fatalf("%015b: only %d voters go", bits, len(order))
		}
	}
}

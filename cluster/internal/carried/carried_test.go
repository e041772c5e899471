package carried

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// node is a store and a mesh. Its ID is 1, and all IDs below 9 are members.
type node struct{ writes []storage.State }

func id(n byte) storage.NodeID { return storage.NodeID{n} }

func ownLog() storage.LogID { return storage.LogID{Node: id(1)} }

func (*node) Node() storage.NodeID                        { return id(1) }
func (*node) IsMember(id storage.NodeID) bool             { return id[0] < 9 }
func (*node) Vector() Vector                              { return Vector{ownLog(): 10} }
func (*node) Set(replicated.Kind, string, []byte) error   { return nil }
func (*node) List(replicated.Kind) []*replicated.Entry    { return nil }
func (*node) Reachable() []storage.NodeID                 { return nil }
func (n *node) ReadState(string) ([]storage.State, error) { return n.writes, nil }

func (n *node) PutState(values ...storage.State) error {
	n.writes = append(n.writes, values...)
	return nil
}

// note starts the node anew, and shows it some states.
func (n *node) note(t *testing.T, states ...api.CarriedState) *Table {
	t.Helper()
	table, err := Open(n, n)
	if err == nil {
		err = table.Note(states, time.Unix(1000, 0))
	}
	if err != nil {
		t.Fatal(err)
	}
	return table
}

func stateOf(writer byte, written int64, others ...api.CarriedMember) api.CarriedState {
	return api.CarriedState{
		Node: id(writer), Written: time.Unix(written, 0), Vector: map[storage.LogID]api.CarriedPosition{ownLog(): {Sequence: 7}},
		Members: append([]api.CarriedMember{{Node: id(writer), Name: "writer"}}, others...),
	}
}

func TestMembersSurviveARestart(t *testing.T) {
	n := &node{}
	state := stateOf(2, 100, api.CarriedMember{Node: id(3), Near: true}, api.CarriedMember{Node: id(4)}, api.CarriedMember{Node: id(9)})
	n.note(t, state)
	all := n.note(t).Members()
	near := all[id(3)]
	if len(all) != 3 || all[id(4)].Describe(n.Vector()).Known || near.Describe(n.Vector()).Lacks != 3 {
		t.Errorf("got %+v", all)
	}
	if !near.Has(id(3), ownLog(), 7) || near.Has(id(3), ownLog(), 8) {
		t.Errorf("its vector is %v", near.vector)
	}
	before := len(n.writes)
	n.note(t, state)
	if len(n.writes) != before {
		t.Error("the same state is stored again")
	}
}

func TestOnlyANewStateEndsForgetting(t *testing.T) {
	n := &node{}
	if err := n.note(t, stateOf(2, 100)).Forget(id(2)); err != nil {
		t.Fatal(err)
	}
	hearsay := stateOf(3, 200, api.CarriedMember{Node: id(2), Name: "outdated"})
	if m := n.note(t, stateOf(2, 100), hearsay).Members()[id(2)]; !m.Forgotten || m.Name != "writer" {
		t.Errorf("after old news: %+v", m)
	}
	if m := n.note(t, stateOf(2, 50)).Members()[id(2)]; m.Forgotten {
		t.Errorf("after a new state, from a clock that has gone back: %+v", m)
	}
}

func TestSummariesAreBounded(t *testing.T) {
	long := strings.Repeat("<", 1000)
	s := Summary{Name: "\x1b\n" + long, Version: long, Capabilities: slices.Repeat([]string{long[:maxCapability], long, "a b"}, 1000)}.cleaned()
	value, err := json.Marshal(s)
	if err != nil || len(value) > replicated.MaxValue || s.Name[0] != '<' || slices.Contains(s.Capabilities, "a b") {
		t.Errorf("%v: %s", err, value)
	}
}

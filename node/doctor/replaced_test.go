package doctor

import (
	"testing"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

func TestReplaces(t *testing.T) {
	node := func(key byte, name string, state mesh.NodeState, address string) mesh.Health {
		id := storage.NodeID{key}
		return mesh.Health{ID: id, Name: name + "~" + id.Short(), State: state, Addresses: []string{address}}
	}
	old := node(1, "e1", mesh.StateDead, "a:1")
	for _, c := range []struct {
		name      string
		next, old mesh.Health
		want      bool
	}{
		{"same name and address", node(2, "e1", mesh.StateAlive, "a:1"), old, true},
		{"another address", node(2, "e1", mesh.StateAlive, "b:1"), old, false},
		{"a lease that went to another node", node(2, "e2", mesh.StateAlive, "a:1"), old, false},
		{"both are away", node(2, "e1", mesh.StateDead, "a:1"), old, false},
		{"both run, each behind its NAT", node(2, "e1", mesh.StateAlive, "a:1"), node(1, "e1", mesh.StateAlive, "a:1"), false},
	} {
		if got := replaces(c.next, c.old); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}

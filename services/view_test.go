package services

import (
	"strconv"
	"testing"
)

func TestRefreshKeepsUnchangedInstances(t *testing.T) {
	n := newMesh().node(t, "a")
	n.Close() // only this test refreshes
	register := func(id int) {
		t.Helper()
		if _, err := n.Register(admin(), "127.0.0.1", "echo", strconv.Itoa(id), []byte(`{"address":":9","check":{"ttl":"1m"}}`)); err != nil {
			t.Fatal(err)
		}
	}
	register(1)
	first := n.view.services["echo"][0]
	register(2)
	if all := n.view.services["echo"]; len(all) != 2 || all[0] != first {
		t.Errorf("after a second registration the view holds %v, want %p and a new one", all, first)
	}
	if err := n.Deregister(admin(), "echo", "1"); err != nil {
		t.Fatal(err)
	}
	if cached, indexed := len(n.view.instances.decoded), len(n.view.byKey); cached != 1 || indexed != 1 {
		t.Errorf("%d instances are cached and %d indexed, want 1 and 1", cached, indexed)
	}
}

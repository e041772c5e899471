package cluster

import "testing"

func TestStrangerIsForgottenOnceItIsAdmitted(t *testing.T) {
	n, id := start(t, "restored"), openStore(t, "late").Node()
	n.health.refusedStranger("127.0.0.1", unknownNodeError{id})
	if got := n.Health().Stranger; got.With != "127.0.0.1" {
		t.Errorf("before the admission: %+v", got)
	}
	if err := n.cfg.Store.Admit(t.Context(), id, "late"); err != nil {
		t.Fatal(err)
	}
	if got := n.Health().Stranger; !got.At.IsZero() {
		t.Errorf("after the admission: %+v", got)
	}
}

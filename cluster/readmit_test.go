package cluster

import (
	"errors"
	"testing"
)

// TestLostAdmission goes through a join without the sponsor's commit, which a restored backup would lack.
func TestLostAdmission(t *testing.T) {
	t.Parallel()
	a, b := start(t, "a"), start(t, "b")
	welcome := a.introduce(b.self)
	if err := errors.Join(b.admit(b.cfg.Store.AdmitSponsor, a.self, "a"), b.learn(welcome, a.self, true), b.setSponsor(a.self, welcome.Admission)); err != nil {
		t.Fatal(err)
	}
	save(t, b.cfg.Store, "Plan.md", "only on b")
	awaitEqual(t, a, b)
	if !a.cfg.Store.IsMember(b.self) {
		t.Error("b is no member at a")
	}
}

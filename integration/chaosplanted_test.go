//go:build nightly

package integration

import (
	"encoding/json"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestCheckerFindsPlantedFaults builds three mistakes into the binary. The checker of TestChaos must blame
// exactly their three guarantees.
func TestCheckerFindsPlantedFaults(t *testing.T) {
	planted := map[string]struct{ file, right, wrong string }{
		"call":    {"internal/commons/credit/ledger.go", "call.Price, 1}", "50 * call.Price, 1}"},
		"message": {"internal/compute/broker/retain/store.go", "s.store(h, messages)", "s.store(h, messages[1:])"},
		"rule":    {"internal/route/scope.go", "return inside\n", "return inside || found\n"},
	}
	replace := make(map[string]string)
	for _, fault := range planted {
		source := string(contentOf(t, "../"+fault.file))
		noError(t, holds(source, fault.right))
		replace["../"+fault.file] = plainFile(t, strings.Replace(source, fault.right, fault.wrong, 1))
	}
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": replace})
	noError(t, err)
	binary := filepath.Join(t.TempDir(), "erwik")
	if out, err := exec.Command("go", "build", "-overlay", plainFile(t, string(overlay)), "-o", binary, "../cmd/erwik").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	c := newChaos(t, binary)
	c.work(1)()
	eventually(t, "the nodes agree", c.nodesAgree)
	var found error
	eventually(t, "exactly the planted faults are found", func() error {
		found = c.check()
		for _, act := range activities() {
			if _, want := planted[act.kind]; want != (holds(found, act.kind+" guarantee") == nil) {
				return errors.Join(errors.New("wrong verdict on "+act.kind), found)
			}
		}
		return nil
	})
	t.Log(found)
}

//go:build network && nightly

package network

import (
	"cmp"
	"encoding/json"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestCheckerFindsPlantedFaults builds mistakes into the binary. The checker of TestChaos must blame
// exactly their guarantees.
//
//suite:chaos
func TestCheckerFindsPlantedFaults(t *testing.T) {
	planted := map[string]struct{ file, right, wrong string }{
		"call": {"internal/commons/credit/ledger.go", "call.Price, 1}", "50 * call.Price, 1}"},
		"message": { // one subject is acknowledged, but not kept
			"internal/compute/broker/retain/store.go", "sequence, err := s.store(h, messages)",
			`if rule.Pattern == "log" { messages = nil }; sequence, err := s.store(h, messages)`,
		},
		"rule": { // the folders of that activity stay open
			"internal/route/scope.go", "return inside\n", `return inside || len(folder) > 4 && folder[:4] == "rule"` + "\n",
		},
		"folder": { // attachments stay behind
			"wiki/catalog/move.go", "p.names[prefix+name] = ", `if prefix != "" { return nil }; p.names[prefix+name] = `,
		},
		"peek": { // rules stay behind
			"wiki/catalog/move.go", "p.readers.Save(ctx)", "error(nil)",
		},
		"write": { // a new instance loses the data
			"internal/compute/runtime/home.go", "p.Volume, p.Lock = ", `os.Remove(volumes.Path(service) + "/entries"); p.Volume, p.Lock = `,
		},
		"job": { // what fails is dropped
			"internal/compute/broker/backlog.go", "f.bury(ctx, m, err)", "nil",
		},
	}
	replace := make(map[string]string)
	for _, fault := range planted {
		file := "../../" + fault.file
		source := string(harness.ContentOf(t, cmp.Or(replace[file], file)))
		harness.NoError(t, harness.Holds(source, fault.right))
		replace[file] = harness.PlainFile(t, strings.Replace(source, fault.right, fault.wrong, 1))
	}
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": replace})
	harness.NoError(t, err)
	binary := filepath.Join(t.TempDir(), "erwik")
	if out, err := exec.Command("go", "build", "-overlay", harness.PlainFile(t, string(overlay)), "-o", binary, "../../cmd/erwik").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	c := newChaos(t, binary)
	c.work(1)()
	timing.Eventually(t, "the nodes agree", c.nodesAgree)
	var found error
	timing.Eventually(t, "exactly the planted faults are found", func() error {
		found = c.check()
		for _, act := range activities() {
			if _, want := planted[act.kind]; want != (harness.Holds(found, act.kind+" guarantee") == nil) {
				return errors.Join(errors.New("wrong verdict on "+act.kind), found)
			}
		}
		return nil
	})
	t.Log(found)
}

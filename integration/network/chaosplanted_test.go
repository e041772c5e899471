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
	planted := plantedFaults()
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

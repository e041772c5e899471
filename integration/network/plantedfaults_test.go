//go:build network

package network

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// plantedFault replaces a text that a file of the source has once.
type plantedFault struct{ file, right, wrong string }

// plantedFaults returns the faults of TestCheckerFindsPlantedFaults, by the activity whose guarantee each breaks.
func plantedFaults() map[string]plantedFault {
	return map[string]plantedFault{
		"call": {"services/credit/ledger.go", "call.Price, 1}", "50 * call.Price, 1}"},
		"message": { // one subject is acknowledged, but not kept
			"services/broker/retain/store.go", "sequence, err := s.store(h, messages)",
			`if rule.Pattern == "log" { messages = nil }; sequence, err := s.store(h, messages)`,
		},
		"rule": { // the folders of that activity stay open
			"internal/authz/scope.go", "return inside\n", `return inside || len(folder) > 4 && folder[:4] == "rule"` + "\n",
		},
		"folder": { // attachments stay behind
			"wiki/rename/names.go", "p.enter(f.Name.Shown(), page.FilesFolder+to+string(f.Name[len(from):]))", "nil",
		},
		"peek": { // rules stay behind
			"wiki/rename/run.go", "p.readers.Save(ctx)", "error(nil)",
		},
		"write": { // a new instance loses the data
			"services/runtime/home.go", "p.Volume, p.Lock = ", `os.Remove(volumes.Path(service) + "/entries"); p.Volume, p.Lock = `,
		},
		"job": { // what fails is dropped
			"services/broker/backlog.go", "f.bury(ctx, m, err)", "nil",
		},
	}
}

// TestPlantedFaultsFitTheSource tells whoever moves that code, long before a nightly run would.
func TestPlantedFaultsFitTheSource(t *testing.T) {
	t.Parallel()
	for kind, fault := range plantedFaults() {
		source := string(harness.ContentOf(t, "../../"+fault.file))
		if n := strings.Count(source, fault.right); n != 1 {
			t.Errorf("%s: %s has %q %d times, want once", kind, fault.file, fault.right, n)
		}
	}
}

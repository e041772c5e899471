package source

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
	"testing"
)

// TestNoSleeps rejects time.Sleep, and in tests a bare <-time.After, except under the fake clock
// of testing/synctest and in the benchmarks.
func TestNoSleeps(t *testing.T) {
	exempt := []string{"integration/bench", "internal/lib/timing"}
	for _, s := range sources(t) {
		if slices.Contains(exempt, s.pkg()) || slices.Contains(imports(s), "testing/synctest") {
			continue
		}
		selected := make(map[ast.Stmt]bool)
		ast.Inspect(s.file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CommClause:
				selected[n.Comm] = true
			case *ast.ExprStmt:
				text := types.ExprString(n.X)
				if strings.HasPrefix(text, "time.Sleep(") || strings.HasPrefix(text, "<-time.After(") && s.isTest() && !selected[n] {
					t.Errorf("%s:%d sleeps; wait for a condition, or use timing.Pause for a pause that belongs to a test's scenario",
						s.path, s.set.Position(n.Pos()).Line)
				}
			}
			return true
		})
	}
}

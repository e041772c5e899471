package source

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

// TestNoSyncWithoutWriteAccess: Windows refuses to sync what Open has returned, and the lane wine reaches only some of the code.
func TestNoSyncWithoutWriteAccess(t *testing.T) {
	wrong := parsed(t, "p/p.go", "package p; func f() { file, _ := os.Open(name); file.Sync() }")
	if len(readOnlySyncs(wrong[0])) != 1 {
		t.Fatal("the check misses a plain case")
	}
	for _, s := range sources(t) {
		if s.isTest() {
			continue
		}
		for _, line := range readOnlySyncs(s) {
			t.Errorf("%s:%d syncs without write access; open the file for writing, or use datadir.SyncDir", s.path, line)
		}
	}
}

// readOnlySyncs returns the lines that sync a variable which the same function has got from an Open.
func readOnlySyncs(s source) (lines []int) {
	opened := map[string]bool{}
	ast.Inspect(s.file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			clear(opened)
		case *ast.AssignStmt:
			opened[types.ExprString(n.Lhs[0])] = strings.Contains(types.ExprString(n.Rhs[0]), ".Open(")
		case *ast.SelectorExpr:
			if strings.HasPrefix(n.Sel.Name, "Sync") && opened[types.ExprString(n.X)] {
				lines = append(lines, s.set.Position(n.Pos()).Line)
			}
		}
		return true
	})
	return lines
}

// parsed returns code as the only file of a repository.
func parsed(t *testing.T, path, code string) []source {
	t.Helper()
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, path, code, 0)
	if err != nil {
		t.Fatal(err)
	}
	return []source{{path, file, set}}
}

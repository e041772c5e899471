package budget

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"testing"
)

// TestAllBudgetsFit fails if a new budget is left out of the sum.
func TestAllBudgetsFit(t *testing.T) {
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, "budget.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	pkg, err := new(types.Config).Check("budget", set, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	sum := int64(rest + 2*Mailboxes) // there are three
	for _, name := range pkg.Scope().Names() {
		if c, ok := pkg.Scope().Lookup(name).(*types.Const); ok && c.Exported() {
			size, _ := constant.Int64Val(c.Val())
			sum += size
		}
	}
	if sum != Process(true) {
		t.Errorf("the budgets add up to %d MiB, and the process has %d", sum/mib, Process(true)/mib)
	}
}

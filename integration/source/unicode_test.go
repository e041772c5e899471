package source

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"testing"
)

// TestCompatUnicodeTables guards the branch main, which every node computes by itself, against the tables of a newer
// Go. Control characters, and the letters whose lower case is in ASCII, are the same in every Unicode.
func TestCompatUnicodeTables(t *testing.T) {
	changing := regexp.MustCompile(`^(unicode|norm|cases)\.`)
	stable := []string{"unicode.IsControl", "unicode.ToLower"}
	guarded := []string{"wiki/merge", "wiki/page", "wiki/gitmain", "storage/format"}
	for _, s := range sources(t) {
		if s.isTest() || !slices.Contains(guarded, s.pkg()) {
			continue
		}
		for node := range ast.Preorder(s.file) {
			selector, isSelector := node.(*ast.SelectorExpr)
			if !isSelector {
				continue
			}
			if name := types.ExprString(selector); changing.MatchString(name) && !slices.Contains(stable, name) {
				t.Errorf("%s uses %s, which depends on the compiler; use wiki/merge/unicode15", s.path, name)
			}
		}
	}
}

package markdown

import (
	"slices"
	"testing"

	extast "github.com/yuin/goldmark/extension/ast"
)

func TestEnclosedBarsEndNoCell(t *testing.T) {
	type rowCase struct {
		Row   string
		Cells []string
	}
	r := New()
	for _, c := range sharedCases[rowCase](t, "cells.json") {
		source := []byte(c.Row + "\n|-|-|-|\n" + c.Row + "\n")
		root, err := r.parse(source, newState(t.Context(), noLinks{}))
		if err != nil || root.FirstChild().Kind() != extast.KindTable {
			t.Fatalf("%q is no table: %v", source, err)
		}
		for row := root.FirstChild().FirstChild(); row != nil; row = row.NextSibling() {
			var cells []string
			for cell := row.FirstChild(); cell != nil; cell = cell.NextSibling() {
				cells = append(cells, string(cell.Lines().Value(source)))
			}
			if !slices.Equal(cells, c.Cells) {
				t.Errorf("%s as %s has the cells %q, want %q", c.Row, row.Kind(), cells, c.Cells)
			}
		}
	}
}

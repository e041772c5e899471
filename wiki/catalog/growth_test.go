//go:build !race

// The comparison needs a large wiki, which takes too long with the race detector.

package catalog_test

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
)

// TestViewsDoNotGrow: what a list takes right after an edit does not depend on the number of
// pages. The test counts allocations, which are the same on each machine.
func TestViewsDoNotGrow(t *testing.T) {
	cost := make(map[string]float64)
	pages := testsize.Pick(t, 100, 300)
	for _, n := range []int{pages, 10 * pages} {
		c, save := newWiki(t, n)
		edits := 0
		for name, view := range views(t, c) {
			if name == "linked by hub" { // it reads the text of Hub, which grows
				continue
			}
			allocations := testing.AllocsPerRun(10, func() {
				edits++
				save("Edited", fmt.Sprintf("Edit %d of [[Page %d]].", edits, edits))
				view()
			})
			if small := cost[name]; small > 0 && allocations > 2*small {
				t.Errorf("%s: %.0f allocations with %d pages, %.0f with a tenth of them", name, allocations, n, small)
			}
			cost[name] = allocations
		}
	}
}

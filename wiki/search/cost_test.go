package search

import (
	"testing"

	"github.com/erwik/erwik/internal/lib/timing"
)

// TestSearchAllocations fails if a query allocates for each matching page, or for each word of a result. Most
// allocations read the ten results from the store.
func TestSearchAllocations(t *testing.T) {
	x := indexOf(t, manyPages(500))
	for query, most := range map[string]float64{"tyre": 600, `"flat tyre"`: 530, "other flat tyre": 1050} {
		got := timing.FewestAllocs(20, func() {
			if results, total, err := resultsOf(x.Search(t.Context(), Query{Text: query, Limit: 10, Visible: isPublic})); len(results) != 10 || total != 500 {
				t.Fatalf("%s: %d of %d results, %v", query, len(results), total, err)
			}
		})
		if got > most {
			t.Errorf("%s: %.0f allocations, want at most %.0f", query, got, most)
		}
	}
}

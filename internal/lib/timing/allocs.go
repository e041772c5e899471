package timing

import (
	"math"
	"testing"
)

// FewestAllocs returns the allocations of the cheapest of several calls of f. An average would include
// what other goroutines allocate meanwhile.
func FewestAllocs(runs int, f func()) float64 {
	fewest := math.Inf(1)
	for range runs {
		fewest = min(fewest, testing.AllocsPerRun(1, f))
	}
	return fewest
}

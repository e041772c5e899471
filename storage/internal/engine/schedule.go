package engine

import "github.com/cockroachdb/pebble/v2"

// CompactOneAtATime lets a database begin a compaction when the last one ends. Pebble's usual scheduler also wakes ten
// times a second, to see whether more may run at once. That never changes here.
func CompactOneAtATime(opts *pebble.Options) {
	opts.CompactionConcurrencyRange = func() (lower, upper int) { return 1, 1 }
	opts.Experimental.CompactionScheduler = pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
}

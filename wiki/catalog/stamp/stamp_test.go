package stamp_test

import (
	"sync"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/wiki/catalog/stamp"
)

func TestInputs(t *testing.T) {
	table := stamp.NewTable()
	in := table.Inputs(0)
	in.Add(stamp.Heads, "A")
	want := func(unchanged bool, after string) {
		t.Helper()
		for range 2 { // asking confirms nothing
			if in.Unchanged() != unchanged {
				t.Fatalf("after %s: unchanged is %v", after, !unchanged)
			}
		}
		in.Confirm(table.Now())
	}
	want(false, "the zero time")
	want(true, "a confirmation")
	table.Touch(stamp.Names, "A")
	want(true, "a touch of another kind")
	table.Touch(stamp.Heads, "A")
	want(false, "a touch")
	table.TouchAll()
	want(false, "a touch of all")

	other := table.Inputs(0)
	other.AddAny()
	in.Include(other)
	want(true, "no touch")
	table.Touch(stamp.Around, "B")
	want(false, "any touch")
}

// TestNoTouchIsMissed: a cache that trusts its inputs never returns a value from before a finished touch.
func TestNoTouchIsMissed(t *testing.T) {
	const changes = 20_000
	table := stamp.NewTable()
	var source, touched atomic.Int64
	var writer sync.WaitGroup
	defer writer.Wait()
	writer.Go(func() {
		for range changes {
			table.Touch(stamp.Names, "other")
			value := source.Add(1)
			table.Touch(stamp.Heads, "A")
			touched.Store(value)
		}
	})
	in := table.Inputs(0)
	in.Add(stamp.Heads, "A")
	for cached := int64(0); cached < changes; {
		least := touched.Load()
		if !in.Unchanged() {
			now := table.Now()
			cached = source.Load()
			in.Confirm(now)
		}
		if cached < least {
			t.Fatalf("the cache has %d after the touch of %d", cached, least)
		}
	}
}

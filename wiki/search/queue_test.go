package search

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// fedIndex is an index that a test feeds in simulated time.
type fedIndex struct {
	*Index
	t         *testing.T
	batches   atomic.Int64
	batchTime atomic.Int64 // how long each batch takes
	lagging   atomic.Bool
}

func simulate(t *testing.T, test func(t *testing.T, x *fedIndex)) {
	synctest.Test(t, func(t *testing.T) { test(t, openFed(t, "", newPages(t))) })
}

func newPages(t *testing.T) *page.Service {
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	return page.NewService(page.Config{Store: store})
}

func openFed(t *testing.T, dir string, pages *page.Service) *fedIndex {
	index, err := Open(dir, pages, markdown.New(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { index.Close() })
	x := &fedIndex{Index: index, t: t}
	x.Lags = x.lagging.Load
	x.BeforeBatch = func() {
		x.batches.Add(1)
		<-time.After(time.Duration(x.batchTime.Load()))
	}
	return x
}

// save saves a new page, and adds it.
func (x *fedIndex) save(name, text string) page.Change {
	x.t.Helper()
	if _, err := x.pages.Save(x.t.Context(), page.Edit{Name: page.Name(name), Text: []byte(text)}); err != nil {
		x.t.Fatal(err)
	}
	p, err := x.pages.Page(x.t.Context(), page.Name(name))
	if err != nil {
		x.t.Fatal(err)
	}
	c := page.Change{Page: p, Position: x.pages.Position()}
	x.Add(c)
	return c
}

// wantBatches lets some time pass, and then checks how many batches have begun so far.
func (x *fedIndex) wantBatches(after time.Duration, want int64) {
	x.t.Helper()
	<-time.After(after)
	synctest.Wait()
	if got := x.batches.Load(); got != want {
		x.t.Errorf("%d batches after another %v, want %d", got, after, want)
	}
}

type answer struct {
	total    int
	outdated bool
	waited   time.Duration
}

func (x *fedIndex) wantAnswer(want answer) {
	x.t.Helper()
	began := time.Now()
	found, err := x.Search(x.t.Context(), Query{Text: "tyre", Limit: 1})
	if got := (answer{found.Total, found.Outdated, time.Since(began)}); got != want || err != nil {
		x.t.Errorf("got %+v, want %+v: %v", got, want, err)
	}
}

func TestFewPagesWaitForAMinute(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		for i := range 29 {
			x.save(fmt.Sprint("P", i), "tyre")
			x.wantBatches(2*time.Second, 0)
		}
		x.wantBatches(2*time.Second, 1)
		if x.Position() != x.pages.Position() {
			t.Errorf("indexed up to %d of %d", x.Position(), x.pages.Position())
		}
		x.wantAnswer(answer{total: 29})
		x.wantBatches(time.Hour, 1)
	})
}

func TestQueryHasWaitingPagesIndexed(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		x.save("A", "tyre")
		x.save("B", "tyre")
		x.wantAnswer(answer{total: 2})
		x.wantAnswer(answer{total: 2})
		x.wantBatches(time.Hour, 1)
	})
}

func TestQueryWaitsForRunningBatch(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		x.batchTime.Store(int64(2 * time.Second))
		x.save("A", "tyre")
		x.wantBatches(idleWait+time.Second, 1)
		x.wantAnswer(answer{total: 1, waited: time.Second})

		x.save("B", "tyre")
		x.wantBatches(idleWait+time.Second, 2)
		x.save("C", "tyre") // it needs a batch after the running one
		x.save("D", "tyre")
		x.wantAnswer(answer{total: 4, waited: 3 * time.Second})
	})
}

func TestQueryWaitsFiveSecondsAtMost(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		x.batchTime.Store(int64(7 * time.Second))
		x.save("A", "tyre")
		x.wantAnswer(answer{outdated: true, waited: 5 * time.Second})
		x.wantAnswer(answer{total: 1, waited: 2 * time.Second})
	})
}

func TestNothingWaitsWhileIndexLags(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		x.lagging.Store(true)
		x.save("A", "tyre")
		x.wantAnswer(answer{outdated: true})
		x.wantBatches(batchWait, 1)
		x.wantAnswer(answer{total: 1})
	})
}

func TestManyPagesWaitForNoQuery(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		for i := range fewPages - 1 {
			x.save(fmt.Sprint("P", i), "tyre")
		}
		x.wantBatches(time.Second, 0)
		x.save("Last", "tyre")
		x.wantBatches(batchWait, 1)
		x.save("Long", strings.Repeat("x", fewBytes))
		x.wantBatches(batchWait, 2)
	})
}

// TestFullBatchHoldsFeedBack: so the memory for pages that wait is bounded.
func TestFullBatchHoldsFeedBack(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		x.batchTime.Store(int64(time.Second))
		began := time.Now()
		for i := range uint64(2*batchPages + 1) {
			x.Add(page.Change{Page: &page.Page{Name: page.Name(fmt.Sprint("P", i)), View: &page.View{}}, Position: i + 1})
		}
		if held := time.Since(began); held != time.Second {
			t.Errorf("held for %v, want the time of one batch", held)
		}
		x.wantBatches(time.Hour, 3)
	})
}

// TestRepeatedPageWaitsForNoQuery: after a ban or an erasure, the feed repeats pages only once.
func TestRepeatedPageWaitsForNoQuery(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		c := x.save("A", "tyre")
		x.wantAnswer(answer{total: 1})
		x.Add(c) // as after a ban
		x.wantBatches(batchWait, 2)
		c.Position += 5
		x.Add(page.Change{Position: c.Position})
		x.wantBatches(time.Hour, 2)
		x.Add(c) // as after an erasure
		x.wantBatches(batchWait, 3)
	})
}

func TestClearDropsWaitingPages(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		c := x.save("A", "tyre")
		if err := x.Clear(t.Context()); err != nil {
			t.Fatal(err)
		}
		x.wantAnswer(answer{outdated: true, waited: queryWait}) // until the feed brings the page again
		x.wantBatches(time.Hour, 0)
		x.Add(c)
		x.wantAnswer(answer{total: 1})
	})
}

func TestWaitingPagesComeAgainAfterStopOrCrash(t *testing.T) {
	for _, end := range []string{"stop", "crash"} {
		synctest.Test(t, func(t *testing.T) {
			pages, dir := newPages(t), filepath.Join(t.TempDir(), "search")
			x := openFed(t, dir, pages)
			x.save("A", "tyre")
			x.wantBatches(2*idleWait, 1)
			x.save("B", "tyre")
			if err := x.Close(); err != nil {
				t.Fatal(err)
			}
			if end == "crash" { // it leaves no seal
				if _, err := unseal(dir); err != nil {
					t.Fatal(err)
				}
			}
			x = openFed(t, dir, pages)
			if x.Position() == pages.Position() {
				t.Fatalf("after a %s, the index has skipped the page that waited", end)
			}
			for c, err := range pages.Changes(t.Context(), x.Position()) {
				if err != nil || c.Page == nil {
					break
				}
				x.Add(c)
			}
			x.wantAnswer(answer{total: 2})
		})
	}
}

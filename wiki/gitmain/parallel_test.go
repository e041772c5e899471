package gitmain

import (
	"fmt"
	"slices"
	"testing"
)

func TestReadInParallelKeepsTheOrder(t *testing.T) {
	t.Parallel()
	numbers := []int{0, 1, 2, 3, 4, 5, 6, 7, 8}
	for workers := 1; workers <= maxWorkers; workers++ {
		for n := range numbers {
			got, err := readInParallel(n, workers, func(from, to int) ([]int, error) { return numbers[from:to], nil })
			if err != nil || !slices.Equal(got, numbers[:n]) {
				t.Errorf("%d workers read %v, %v; want %v", workers, got, err, numbers[:n])
			}
		}
	}
}

func TestReadInParallelReturnsTheFirstError(t *testing.T) {
	t.Parallel()
	errs := []error{nil, errIncomplete, errEnough}
	got, err := readInParallel(3, 3, func(from, _ int) ([]int, error) { return []int{from}, errs[from] })
	if got != nil || err != errIncomplete {
		t.Errorf("got %v, %v; want only %v", got, err, errIncomplete)
	}
}

// TestWaitingClientChangesNoCommit: one goroutine and several build the same branch.
func TestWaitingClientChangesNoCommit(t *testing.T) {
	t.Parallel()
	const pages = maxWorkers*minPerWorker + 1
	w := newWiki(t)
	w.saveMany(pages)
	w.decide(1)
	for i := range pages {
		w.save(fmt.Sprint("P", i), fmt.Sprintln("x\nline", i))
	}
	want := w.decide(1).Tip
	for _, clients := range []int32{0, 1} {
		f := w.follow(w.followerConfig())
		f.fetches.Store(clients)
		f.builder.use()
		f.await(t.Context(), func() bool { return !f.builder.isApplying() })
		repo, err := f.Repo()
		w.must(err)
		if got, _ := repo.Tip(); got != want {
			t.Errorf("with %d waiting clients, main is at %s, want %s", clients, got, want)
		}
		clone := fmt.Sprint("clone-", clients)
		w.git("", "clone", "-q", f.url, clone)
		if got := w.read(clone, "P100.md"); got != "x\nline 100\n" {
			t.Errorf("with %d waiting clients, a clone has %q", clients, got)
		}
	}
}

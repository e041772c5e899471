package gitmain

import (
	"cmp"
	"runtime"
	"slices"
	"sync"

	"github.com/erwik/erwik/storage"
)

// Two thirds of the time for a large decision go into reading the store. While a git client waits, several goroutines
// share that. Otherwise one does it, and leaves the other cores to views and saves.

const (
	// maxWorkers bounds the goroutines that read for one decision.
	maxWorkers = 4
	// minPerWorker is the least number of commits or paths that is worth a goroutine.
	minPerWorker = 32
)

// workersFor returns how many goroutines should read n commits or paths.
func (b *builder) workersFor(n int) int {
	if b.main.fetches.Load() == 0 {
		return 1
	}
	return max(1, min(n/minPerWorker, runtime.GOMAXPROCS(0), maxWorkers))
}

// readInParallel divides [0, n) into one range for each worker, so that neighbors in the store stay together. It returns
// the results in the order of the ranges, or the error of the first range that has one.
func readInParallel[T any](n, workers int, read func(from, to int) ([]T, error)) ([]T, error) {
	if workers == 1 {
		return read(0, n)
	}
	results := make([][]T, workers)
	errs := make([]error, workers)
	var reading sync.WaitGroup
	for i := range workers {
		reading.Go(func() { results[i], errs[i] = read(n*i/workers, n*(i+1)/workers) })
	}
	reading.Wait()
	if err := cmp.Or(errs...); err != nil {
		return nil, err
	}
	return slices.Concat(results...), nil
}

// readSpan returns the changes of pages and files in a span, in the order of their log.
func (b *builder) readSpan(span storage.Span) ([]storage.Revision, error) {
	n := int(span.UpTo - min(span.After, span.UpTo))
	return readInParallel(n, b.workersFor(n), func(from, to int) (all []storage.Revision, err error) {
		part := storage.Span{Log: span.Log, After: span.After + uint64(from), UpTo: span.After + uint64(to)}
		err = b.cfg.Store.Between(part, func(_ uint64, r storage.Revision) error {
			all = append(all, r)
			return nil
		})
		return all, err
	})
}

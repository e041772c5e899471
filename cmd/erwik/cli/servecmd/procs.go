package servecmd

import (
	"context"
	"runtime"
	"time"
)

// This file keeps requests quick on a small machine while heavy work runs in the background.
//
// Go lets a goroutine keep its processor for 10 ms, and looks for new requests only that often while all are busy. With
// more processors than cores, the kernel decides, and that prefers a thread which has just woken up.

const (
	// leastProcs leaves one processor beside main, the search index, a compaction and the garbage collector.
	leastProcs = 5
	// raisedFor is how long the work after a signal may last.
	raisedFor = 5 * time.Minute
)

// RaiseProcs gives the whole process spare processors for some minutes after each signal, until ctx ends. For the usual load
// they would only cost switches.
func RaiseProcs(ctx context.Context, signals <-chan struct{}) {
	var end <-chan time.Time // nil while there are none
	for ctx.Err() == nil {
		select {
		case <-signals:
			if end != nil || runtime.GOMAXPROCS(0) < leastProcs {
				runtime.GOMAXPROCS(leastProcs)
				end = time.After(raisedFor)
			}
			continue
		case <-end:
		case <-ctx.Done():
		}
		if end != nil {
			runtime.SetDefaultGOMAXPROCS()
			end = nil
		}
	}
}

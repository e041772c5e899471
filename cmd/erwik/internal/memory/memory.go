// Package memory adapts the garbage collector to a server that works in bursts.
//
// Go's defaults collect a small heap many times a second under load, and keep twice the live heap for
// minutes after the load has gone. [Tune] does the opposite. The memory limit of the process still applies.
package memory

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	lookEvery = time.Second
	// headroom is how much the heap may grow between two collections under load, in bytes.
	headroom = 64 << 20
	// A process is idle after idleLooks in a row, before each of which it has allocated less than idleBytes.
	idleLooks = 3
	idleBytes = 1 << 20
	// releaseBytes is how much must have been allocated since the last release for another to pay off.
	releaseBytes = 16 << 20
)

// Tune controls the garbage collector of the whole process until ctx ends, and then restores its setting.
func Tune(ctx context.Context) {
	percent := 100
	defer debug.SetGCPercent(debug.SetGCPercent(percent))
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	var a activity
	for look := time.Tick(lookEvery); ; {
		select {
		case <-ctx.Done():
			return
		case <-look:
		}
		metrics.Read(samples)
		live, allocated := samples[0].Value.Uint64(), samples[1].Value.Uint64()
		if next := percentFor(live, allocated-a.last); next != percent {
			percent = next
			debug.SetGCPercent(percent)
		}
		if a.shouldRelease(allocated) {
			debug.FreeOSMemory()
			debug.FreeOSMemory() // a sync.Pool lets go in the second collection
		}
	}
}

// percentFor returns GOGC for a live heap and the bytes allocated since the last look. Under a light load, collections
// are rare without more room. The result is capped, because the heap may grow before the next look.
func percentFor(live, allocated uint64) int {
	return int(min(max(100*min(allocated, headroom)/max(live, 1), 100), 200))
}

// activity follows the total of allocated bytes.
type activity struct {
	last, released uint64 // the total at the last look, and at the last release
	idle           int    // looks in a row
}

func (a *activity) shouldRelease(allocated uint64) bool {
	if a.idle++; allocated-a.last >= idleBytes {
		a.idle = 0
	}
	a.last = allocated
	if a.idle < idleLooks || allocated-a.released < releaseBytes {
		return false
	}
	a.released = allocated
	return true
}

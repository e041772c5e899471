package servecmd

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// This file adapts the garbage collector to a server that works in bursts.
//
// Go's defaults collect a small heap many times a second under load, and keep twice the live heap for
// minutes after the load has gone. [AdaptCollector] does the opposite. It also keeps garbage from using up the memory limit.

const (
	lookEvery = time.Second
	// headroom is how much the heap may grow between two collections under load, in bytes.
	headroom = 64 << 20
	// maxPercent is the highest GOGC.
	maxPercent = 200
	// A process is idle after idleLooks in a row, before each of which it has allocated less than idleBytes.
	idleLooks = 3
	idleBytes = 1 << 20
	// releaseBytes is how much must have been allocated since the last release for another to pay off.
	releaseBytes = 16 << 20
	// usualPercent is the part of the memory limit that applies unless the live heap needs more.
	usualPercent = 70
)

// AdaptCollector controls the garbage collector of the whole process until ctx ends, and then restores its settings.
// It keeps the memory limit at or below most bytes. If most is 0, it leaves the limit alone.
func AdaptCollector(ctx context.Context, most int64) {
	percent := maxPercent // a start is a burst, and most of it is over before the first look
	defer debug.SetGCPercent(debug.SetGCPercent(percent))
	limit := limitFor(0, most)
	if most > 0 {
		defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit))
	}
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
		if next := limitFor(live, most); next != limit {
			limit = next
			debug.SetMemoryLimit(limit)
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
	return int(min(max(100*min(allocated, headroom)/max(live, 1), 100), maxPercent))
}

// limitFor returns the memory limit for a live heap. All buffers and caches are rarely full at once, and until they
// are, the last part of the limit would only hold garbage.
func limitFor(live uint64, most int64) int64 {
	usual := most * usualPercent / 100
	needed := int64(live + live/3)
	return min(max(usual, needed), most)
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

// Package ownprocess helps the program to run risky work in a child of its own:
// it finds the program, and lets the child limit its memory and its priority.
package ownprocess

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// lookEvery is how often [ExceedsMemory] measures.
const lookEvery = 20 * time.Millisecond

// Program returns the path by which this program starts itself. On Linux it
// stays the running release after an upgrade has replaced the file.
func Program() (string, error) {
	if runtime.GOOS == "linux" {
		return "/proc/self/exe", nil
	}
	return os.Executable()
}

// ExceedsMemory waits until Go holds more than most bytes in this process, and
// returns true. It returns false when ctx ends first. It sets the collector's
// limit below most, so that garbage does not count.
func ExceedsMemory(ctx context.Context, most int64) bool {
	debug.SetMemoryLimit(most / 4 * 3)
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	for look := time.Tick(lookEvery); ; {
		metrics.Read(samples)
		if samples[0].Value.Uint64()-samples[1].Value.Uint64() > uint64(most) {
			return true
		}
		select {
		case <-look:
		case <-ctx.Done():
			return false
		}
	}
}

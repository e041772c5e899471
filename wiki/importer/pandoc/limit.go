package pandoc

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// Timeout is how much CPU time pandoc gets for one page or document.
	Timeout = 30 * time.Second
	// maxWait ends a pandoc that hangs, or whose CPU time is unknown because another program wraps it.
	maxWait = 15 * time.Minute
	// checkInterval is how often the CPU time is read. Most conversions end before the first reading.
	checkInterval = time.Second
)

// withLimit returns a context that ends, with the cause [context.DeadlineExceeded], once a process has used
// [Timeout] since the first reading. So the load of the machine does not decide which texts are converted.
func withLimit(ctx context.Context, read func() (time.Duration, error)) (_ context.Context, stop func()) {
	ctx, release := context.WithTimeout(ctx, maxWait)
	ctx, cancel := context.WithCancelCause(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() { cancel(watch(ctx, read)) })
	return ctx, func() {
		release()
		watcher.Wait()
	}
}

// watch returns when the CPU time is used up, or the context has ended.
func watch(ctx context.Context, read func() (time.Duration, error)) error {
	ticker := time.NewTicker(checkInterval)
	defer ticker.Stop()
	var limit time.Duration
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
		used, err := read()
		switch {
		case err != nil: // the process has not started, or has just ended
		case limit == 0:
			limit = used + Timeout
		case used >= limit:
			return context.DeadlineExceeded
		}
	}
}

// clock reads the CPU time of a process that may start later. It is safe for concurrent use.
type clock struct{ process atomic.Pointer[os.Process] }

func (c *clock) read() (time.Duration, error) {
	process := c.process.Load()
	if process == nil {
		return 0, os.ErrProcessDone
	}
	return cpuTime(process.Pid)
}

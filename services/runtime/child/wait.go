package child

import (
	"context"
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/lib/words"
)

const measureEvery = 250 * time.Millisecond

// Running is the part of a [Process] that WaitWithin uses.
type Running interface {
	Done() <-chan struct{}
	Wait() error
	Exceeds(memory int64) bool
}

// WaitWithin waits for a job that may use some bytes of memory; 0 means any. It does not stop the job.
func WaitWithin(ctx context.Context, job Running, memory int64) error {
	for measure := time.Tick(measureEvery); ; {
		select {
		case <-job.Done():
			return job.Wait()
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-measure:
			if memory > 0 && job.Exceeds(memory) {
				return OutOfMemory(words.Size(uint64(memory)), memory)
			}
		}
	}
}

// OutOfMemory returns the error for a limit, as it was written and in bytes.
func OutOfMemory(written string, limit int64) error {
	return Blame(fmt.Errorf("out of memory: the limit is %s; to raise it, add --memory %dMiB", written, max(512, 2*limit>>20)))
}

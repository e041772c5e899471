package bus

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"
)

const (
	maxQueued     = 256 << 10 // bytes per route
	maxQueuedSlow = 16 << 10  // bytes from which a slow route takes no messages
	// heartbeatTime keeps an idle stream in the tables of NAT routers, and lets TCP notice a dead one.
	heartbeatTime = 2 * time.Minute
)

// outbox holds the frames that wait for a stream. One goroutine adds, and another drains.
type outbox struct {
	slow            func() bool
	drop            func(reason string)
	filled, emptied chan struct{}

	mu     sync.Mutex
	queued []byte
}

func newOutbox(slow func() bool, drop func(string)) *outbox {
	return &outbox{slow: slow, drop: drop, filled: make(chan struct{}, 1), emptied: make(chan struct{}, 1)}
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (o *outbox) add(ctx context.Context, frame []byte, kind frameKind) error {
	if kind == messageFrame && o.slow() {
		if !o.addBelow(maxQueuedSlow-len(frame), frame) {
			o.drop("the queue of a slow link is full")
		}
		return nil
	}
	for !o.addBelow(maxQueued, frame) {
		select {
		case <-o.emptied:
		case <-time.After(writeTime):
			return errors.New("the route cannot keep up")
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func (o *outbox) addBelow(limit int, frame []byte) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.queued) > limit {
		return false
	}
	o.queued = append(o.queued, frame...)
	signal(o.filled)
	return true
}

func (o *outbox) drain(ctx context.Context, to io.Writer) error {
	heartbeat := time.Tick(heartbeatTime)
	for batch := []byte(nil); ; {
		select {
		case <-o.filled:
			o.mu.Lock()
			batch, o.queued = o.queued, batch[:0]
			o.mu.Unlock()
			signal(o.emptied)
		case <-heartbeat:
			batch = []byte("\n")
		case <-ctx.Done():
			return ctx.Err()
		}
		if _, err := to.Write(batch); err != nil {
			return err
		}
	}
}

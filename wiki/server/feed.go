package server

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// Event is a message for clients. Its texts hold no newline.
type Event interface {
	Name() string   // commit, new_neighbor, dead_neighbor
	JSON() []byte   // must not be modified
	Erlang() []byte // the same as an Erlang term
	// Commit returns the commit that the event tells of, if any. Only those who may read its page get the event.
	Commit() (storage.Hash, bool)
}

// Feed sends each event to all connected clients. Make one with [NewFeed]. It may be
// used concurrently.
type Feed struct {
	mu      sync.RWMutex // guards readers and closed
	readers map[*feedReader]struct{}
	closed  bool
	done    chan struct{} // closed by Close
	joined  atomic.Uint64
	joins   task.Signal
}

// feedReader is a connected client.
type feedReader struct {
	events  chan Event
	dropped atomic.Uint64 // since the last report to the reader
}

// NewFeed returns a feed without readers.
func NewFeed() *Feed {
	return &Feed{readers: map[*feedReader]struct{}{}, done: make(chan struct{})}
}

// Publish sends e to all clients. It never blocks: a slow client loses events.
func (f *Feed) Publish(e Event) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	for r := range f.readers {
		select {
		case r.events <- e:
		default:
			r.dropped.Add(1)
		}
	}
}

// Close ends all streams and refuses new ones.
func (f *Feed) Close() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.closed = true
		close(f.done)
	}
}

// Readers returns the number of readers.
func (f *Feed) Readers() int {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return len(f.readers)
}

// Joined counts all readers that ever came.
func (f *Feed) Joined() uint64 { return f.joined.Load() }

// awaitReader returns once the feed has a reader, or ctx has ended.
func (f *Feed) awaitReader(ctx context.Context) {
	joins := f.joins.Changed()
	if f.Readers() == 0 {
		task.Wait(ctx, 0, joins)
	}
}

// add adds a client. It returns false if the feed is closed or full.
func (f *Feed) add(r *feedReader) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed || len(f.readers) >= maxReaders {
		return false
	}
	f.readers[r] = struct{}{}
	f.joined.Add(1)
	f.joins.Notify()
	return true
}

func (f *Feed) unsubscribe(r *feedReader) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.readers, r)
}

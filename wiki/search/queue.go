package search

import (
	"context"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/wiki/page"
)

// Each batch makes a file, which is merged with others again and again. That costs more than the rest of a save. So a
// few changed pages wait for the next query, and a node at which nobody searches makes at most one file a minute.
const (
	// Below fewPages and fewBytes, a query can index the pages without a delay that people notice.
	fewPages = 100
	fewBytes = 128 << 10
	// idleWait is how long a few pages wait if no query comes.
	idleWait = time.Minute
	// batchWait is how long all other changes wait for more.
	batchWait = 250 * time.Millisecond
	// queryWait is how long a query waits for the changes before it.
	queryWait = 5 * time.Second
)

// queue holds the changes that wait for the writer: one batch at most.
type queue struct {
	news task.Signal // due or indexed has changed, or the batch has gone

	mu       sync.Mutex
	batch    *batch    // nil while nothing waits
	due      time.Time // of the batch
	furthest uint64    // position in the change feed
	added    uint64    // how many changes have come
	indexed  uint64    // how many of those are indexed or dropped
	queries  int       // that wait
}

// add puts a change into the batch, unless that is full.
func (q *queue) add(c page.Change, lags bool) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	// After a ban or an erasure, pages come again at an old position. They would not after a restart.
	isRepeat := c.Position > 0 && c.Position <= q.furthest
	if c.Page == nil {
		q.furthest = max(q.furthest, c.Position)
		return true
	}
	if q.batch == nil {
		q.batch, q.due = newBatch(), time.Now().Add(idleWait)
		q.news.Notify()
	}
	if q.batch.isFull() {
		return false
	}
	q.batch.add(c)
	q.furthest = max(q.furthest, c.Position)
	q.added++
	switch {
	case q.batch.isFull():
		q.hasten(0)
	case lags || isRepeat || !q.batch.isFew():
		q.hasten(batchWait)
	}
	return true
}

// hasten lets the batch wait no longer than a time from now. The caller holds mu.
func (q *queue) hasten(wait time.Duration) {
	if due := time.Now().Add(wait); q.batch != nil && due.Before(q.due) {
		q.due = due
		q.news.Notify()
	}
}

// whenDue returns a channel that delivers when the batch is due. It is nil while nothing waits.
func (q *queue) whenDue() <-chan time.Time {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.batch == nil {
		return nil
	}
	return time.After(time.Until(q.due))
}

// take removes the batch. Call done once it is indexed.
func (q *queue) take() (b *batch, done func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	b, added := q.batch, q.added
	q.batch = nil
	q.news.Notify()
	return b, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.indexed = added
		q.news.Notify()
	}
}

// restart drops the batch, and expects the change feed from a position on.
func (q *queue) restart(position uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.batch, q.furthest, q.indexed = nil, position, q.added
	q.news.Notify()
}

// isEmpty reports whether all changes so far are indexed.
func (q *queue) isEmpty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.indexed == q.added
}

// isAwaited reports whether a query waits.
func (q *queue) isAwaited() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.queries > 0
}

// flush makes the batch due, and waits until all changes so far are indexed. It reports false if ctx ends first.
func (q *queue) flush(ctx context.Context) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.hasten(0)
	q.queries++
	defer func() { q.queries-- }()
	for wanted := q.added; q.indexed < wanted; {
		if ctx.Err() != nil {
			return false
		}
		news := q.news.Changed()
		q.mu.Unlock()
		select {
		case <-news:
		case <-ctx.Done():
		}
		q.mu.Lock()
	}
	return true
}

// catchUp has the changes so far indexed for a query, and reports whether they are.
func (x *Index) catchUp(ctx context.Context) bool {
	if x.queue.isEmpty() {
		return true
	}
	if x.lags() || x.damage.Load() != nil || x.running.Err() != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, queryWait)
	defer cancel()
	return x.queue.flush(ctx)
}

func (x *Index) lags() bool { return x.Lags != nil && x.Lags() }

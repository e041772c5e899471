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
	news task.Signal // due or indexed has changed, the batch has gone, or furthest has while a query waits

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
		q.reach(c.Position)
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
	q.reach(c.Position)
	q.added++
	switch {
	case q.batch.isFull():
		q.hasten(0)
	case lags || isRepeat || !q.batch.isFew():
		q.hasten(batchWait)
	}
	return true
}

// reach notes how far the change feed has come. The caller holds mu.
func (q *queue) reach(position uint64) {
	q.furthest = max(q.furthest, position)
	if q.queries > 0 {
		q.news.Notify()
	}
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

// isCurrent reports whether the change feed has come up to a position, and all its changes are indexed.
func (q *queue) isCurrent(position uint64) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.furthest >= position && q.indexed == q.added
}

// flush waits for the change feed to come up to a position, makes the batch due, and waits until all changes so far are
// indexed. It reports false if ctx ends first.
func (q *queue) flush(ctx context.Context, position uint64) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.queries++
	defer func() { q.queries-- }()
	isFed := q.await(ctx, func() bool { return q.furthest >= position })
	q.hasten(0)
	wanted := q.added
	return q.await(ctx, func() bool { return q.indexed >= wanted }) && isFed
}

// await waits until a condition holds, or ctx ends. The caller holds mu, which is released meanwhile.
func (q *queue) await(ctx context.Context, holds func() bool) bool {
	for !holds() {
		if ctx.Err() != nil {
			return false
		}
		news := q.news.Changed()
		q.mu.Unlock()
		task.Wait(ctx, 0, news)
		q.mu.Lock()
	}
	return true
}

// catchUp has the changes so far indexed for a query, and reports whether they are. A save is acknowledged before the
// change feed brings it, so those that are still on their way count too.
func (x *Index) catchUp(ctx context.Context) bool {
	var position uint64
	if x.Lags != nil {
		position = x.pages.Position()
	}
	if x.queue.isCurrent(position) {
		return true
	}
	if x.lags() || x.damage.Load() != nil || x.running.Err() != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, queryWait)
	defer cancel()
	return x.queue.flush(ctx, position)
}

// IsAwaited reports whether a query waits for changes. Whoever calls [Index.Add] should not pause then.
func (x *Index) IsAwaited() bool {
	x.queue.mu.Lock()
	defer x.queue.mu.Unlock()
	return x.queue.queries > 0
}

func (x *Index) lags() bool { return x.Lags != nil && x.Lags() }

package server

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// The node that has made the latest head of a page merges it at once. That node may be gone, so
// each other one does so after leastMergeDelay and up to mergeStagger more. By then it usually has the first one's merge.
const (
	leastMergeDelay = 2 * time.Second
	mergeStagger    = 6 * time.Second
	// mergeRetry is the pause after a merge could not be saved, as on a full disk.
	mergeRetry = time.Minute
)

// mergeQueue has the pages with several heads, until this node has tried [page.Service.MergeHeads] on them. It does so
// apart from the change feed, so that the merges after a long partition do not hold up the catalog.
type mergeQueue struct {
	server *Server
	added  task.Signal // a page is due now, or is the first that waits

	mu  sync.Mutex
	due map[page.Name]time.Time
}

func newMergeQueue(s *Server) *mergeQueue {
	return &mergeQueue{server: s, due: map[page.Name]time.Time{}}
}

// add queues a page. isOwn says that this node has made its latest head.
func (q *mergeQueue) add(name page.Name, isOwn bool) {
	if !isOwn {
		q.addAfter(name, leastMergeDelay+mergeStagger*time.Duration(q.server.Node[0])/math.MaxUint8)
		return
	}
	q.addAfter(name, 0)
}

// addAfter never postpones a page, or a busy one would wait for ever.
func (q *mergeQueue) addAfter(name page.Name, delay time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if delay == 0 || len(q.due) == 0 {
		q.added.Notify()
	}
	at := time.Now().Add(delay)
	if earlier, isQueued := q.due[name]; !isQueued || at.Before(earlier) {
		q.due[name] = at
	}
}

// takeDue returns the pages whose time has come. A node that is copying gets none: most of its heads are outdated.
func (q *mergeQueue) takeDue() (names []page.Name) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.due) == 0 || q.server.NodeInfo.Copying() != nil {
		return nil
	}
	now := time.Now()
	for name, at := range q.due {
		if !at.After(now) {
			names = append(names, name)
			delete(q.due, name)
		}
	}
	return names
}

func (q *mergeQueue) isEmpty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.due) == 0
}

// run merges until ctx ends.
func (q *mergeQueue) run(ctx context.Context) {
	attempts := task.NewAttempts("merge concurrent edits", q.server.Log)
	defer attempts.Note(nil)
	loop := task.Loop{Every: time.Second, Wake: task.On(q.added.Changed)}
	loop.Run(ctx, func(ctx context.Context) error {
		for _, name := range q.takeDue() {
			_, err := q.server.Pages.MergeHeads(ctx, name)
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if errors.Is(err, storage.ErrHeadsMoved) { // the change feed brings the page again
				continue
			}
			attempts.Note(err)
			if err != nil {
				q.addAfter(name, mergeRetry)
			}
		}
		if q.isEmpty() {
			return task.ErrIdle
		}
		return nil
	})
}

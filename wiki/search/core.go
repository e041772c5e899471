package search

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/internal/lib/task"
)

// core is what the indexes of pages and of attachments have in common: a verified engine, and the caches of queries.
type core struct {
	dir string

	mu       sync.RWMutex // held for reading while bleve is used
	bleve    *engine      // belongs to the writer while damage is set, and is nil after Close
	damage   atomic.Pointer[error]
	damaged  task.Signal // wakes the writer
	segments segments
	names    nameCache
	length   atomic.Pointer[textLength]

	scratches sync.Pool // of *scratch
}

// use calls fn with the verified index. Damage makes the writer rebuild it.
func (x *core) use(fn func(*engine) error) error {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if x.damage.Load() != nil {
		return ErrRebuilding
	}
	if x.bleve == nil {
		return errClosed
	}
	err := guarded(func() error {
		if err := x.segments.verify(x.bleve); err != nil {
			return err
		}
		return fn(x.bleve)
	})
	if errors.Is(err, errDamaged) {
		x.damage.CompareAndSwap(nil, &err)
		x.damaged.Notify()
		return ErrRebuilding
	}
	return err
}

// read calls fn with a snapshot of the verified index.
func (x *core) read(ctx context.Context, fn func(*reader) error) error {
	return x.use(func(index *engine) (err error) {
		r, err := newReader(ctx, index, &x.names)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, r.close()) }()
		return fn(r)
	})
}

// newScorer restricts r to the documents that visible accepts, and returns a scorer for them. Nil accepts all.
func (x *core) newScorer(r *reader, visible func(name string) bool) *scorer {
	s := &scorer{reader: r, scratch: x.takeScratch(r.slots), usualText: x.usualText(r), marks: map[string]int{}}
	r.restrict(visible) // after usualText, which all readers share
	return s
}

// close closes the engine, and seals its folder if that is intact.
func (x *core) close() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	index := x.bleve
	if index == nil {
		return nil
	}
	intact := x.damage.Load() == nil && x.segments.verify(index) == nil
	x.bleve = nil
	if err := guarded(index.Close); err != nil || !intact || x.dir == "" {
		return err
	}
	return seal(x.dir)
}

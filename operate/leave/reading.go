package leave

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/storage"
)

// This file reads the copy of the node that stays, for as many questions as that takes.
//
// Each question runs the reader once, which reads what it has not found intact yet. A question that meets the run of an
// earlier one only learns how far that is. So the run that confirms a copy has begun after the question, and has seen
// all that the question names.

const (
	// readTime is how long a question waits for its run. A wiki that is read sooner is read anew for each question.
	readTime = 5 * time.Second
	// keepTime is how long a reading counts after its first run. Questions do not extend that, since a disk goes on failing.
	keepTime = time.Hour
)

// reader reads one node's disk. Only left may be called while another method runs.
type reader interface {
	// run reads what q asks for, and returns the indexes of the objects that have no intact copy here.
	run(ctx context.Context, q question) (lacks []int, err error)
	// left returns about how many bytes run has yet to read.
	left() int64
	// hasUnread reports whether a chunk has arrived that run had found missing.
	hasUnread() bool
}

// readings has one reading for each node that asks.
type readings struct {
	work      *task.Group
	newReader func() reader

	mu     sync.Mutex
	byNode map[storage.NodeID]*reading
}

type reading struct {
	name   string
	reader reader
	ctx    context.Context
	stop   context.CancelFunc
	turn   chan struct{} // held from the start of a run until its result is used or given up
	ran    sync.Once     // at the end of the first run
}

// outcome is the result of a run.
type outcome struct {
	lacks []int
	err   error
}

// read is [readings.read] for an answer. list must list the missing chunks.
func (s *Service) read(ctx context.Context, from storage.NodeID, q question, list func() error) (*progress, error) {
	patience := readTime
	if q.Reading == "" { // release 0.8.0 understands no progress
		patience = longTime
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return s.readings.read(ctx, from, q, list)
}

// read runs the reader for a question, and waits for it until ctx ends. It calls list once, after that wait. If the
// result is done, each chunk was either read or missing at that call.
func (all *readings) read(ctx context.Context, from storage.NodeID, q question, list func() error) (*progress, error) {
	r, isNew := all.find(from, q.Reading)
	select {
	case r.turn <- struct{}{}:
	default:
		return &progress{Left: r.reader.left()}, list()
	}
	ended := make(chan outcome) // without a buffer, so that either this question or the run ends the turn
	isStarted := all.work.Go(func(context.Context) {
		lacks, err := r.reader.run(r.ctx, q)
		r.ran.Do(func() { all.dropLater(from, r) })
		select {
		case ended <- outcome{lacks, err}:
		case <-ctx.Done(): // the next question's run meets an error again
			<-r.turn
		}
	})
	if !isStarted {
		return nil, all.work.Context().Err()
	}
	select {
	case <-ctx.Done():
		return &progress{Left: r.reader.left()}, list()
	case o := <-ended:
		defer func() { <-r.turn }()
		if isNew {
			defer all.drop(from, r)
		}
		if o.err != nil {
			return nil, fmt.Errorf("reading its copy has failed: %w", o.err)
		}
		err := list()
		return &progress{Done: !q.Verify || !r.reader.hasUnread(), Lacks: o.lacks}, err
	}
}

// find returns the reading of a node. One with another name ends.
func (all *readings) find(from storage.NodeID, name string) (r *reading, isNew bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if old := all.byNode[from]; old != nil && old.name == name {
		return old, false
	} else if old != nil {
		old.stop()
	}
	r = &reading{name: name, reader: all.newReader(), turn: make(chan struct{}, 1)}
	r.ctx, r.stop = context.WithCancel(all.work.Context())
	all.byNode[from] = r
	return r, true
}

// dropLater ends a reading after keepTime. A question whose run that stops gets an error, and the next begins anew.
func (all *readings) dropLater(from storage.NodeID, r *reading) {
	expiry := time.AfterFunc(keepTime, func() { all.drop(from, r) })
	context.AfterFunc(r.ctx, func() { expiry.Stop() })
}

func (all *readings) drop(from storage.NodeID, r *reading) {
	all.mu.Lock()
	defer all.mu.Unlock()
	r.stop()
	if all.byNode[from] == r {
		delete(all.byNode, from)
	}
}

// diskReader is the [reader] of a node's store and objects.
type diskReader struct {
	store       *storage.ReadBack
	blobs       *blob.Store
	intact      map[blob.ID]bool
	objectBytes atomic.Int64 // that are left
}

func newDiskReader(store *storage.Store, blobs *blob.Store) *diskReader {
	return &diskReader{store: storage.NewReadBack(store), blobs: blobs, intact: map[blob.ID]bool{}}
}

func (d *diskReader) left() int64 { return max(0, d.store.Left()+d.objectBytes.Load()) }

func (d *diskReader) hasUnread() bool { return d.store.HasUnread() }

func (d *diskReader) run(ctx context.Context, q question) (lacks []int, err error) {
	defer d.objectBytes.Store(0)
	for _, id := range q.Objects {
		if !d.intact[id] {
			d.objectBytes.Add(d.blobs.Size(id))
		}
	}
	if q.Verify {
		if err := d.store.Run(ctx); err != nil {
			return nil, err
		}
	}
	for i, id := range q.Objects {
		if d.intact[id] {
			continue
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		size := d.blobs.Size(id)
		intact, err := d.blobs.ReadBack(id)
		if err != nil {
			return nil, err
		}
		d.objectBytes.Add(-size)
		if intact {
			d.intact[id] = true
		} else {
			lacks = append(lacks, i)
		}
	}
	return lacks, nil
}

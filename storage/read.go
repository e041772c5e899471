package storage

import (
	"container/heap"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// Revision is a commit with its arrival. Its Tree and SHA256 are not set.
type Revision struct {
	*Commit
	Arrival uint64
	Revoked bool // a ban has revoked it; it only connects its parents and children
}

// PathHeads is a path with its heads, sorted by hash.
type PathHeads struct {
	Path  string
	Heads []Head
}

// Heads returns the heads of a path, sorted by hash.
func (s *Store) Heads(path string) ([]Head, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	return s.db.readHeads(path)
}

// Commit returns a visible commit. Its Tree and SHA256 are not set; see Record.
func (s *Store) Commit(h Hash) (*Commit, error) {
	r, err := s.Revision(h)
	return r.Commit, err
}

// Revision returns a visible commit with its arrival, or ErrNotFound. An erased one is masked.
func (s *Store) Revision(h Hash) (Revision, error) {
	if !s.db.beginCall() {
		return Revision{}, ErrClosed
	}
	defer s.db.endCall()
	p, err := s.db.readLocation(h)
	if err == nil && p.invalid {
		err = ErrNotFound
	}
	if err != nil {
		return Revision{}, fmt.Errorf("read commit %s: %w", h, err)
	}
	c, err := s.db.readEntry(p)
	if err != nil {
		return Revision{}, fmt.Errorf("read commit %s: %w", h, err)
	}
	c.Hash = h
	return Revision{s.erased.shown(c), p.arrival, p.revoked}, nil
}

// Content returns the content of a commit; it is empty for a delete. For an erased one it returns [ErrErased].
func (s *Store) Content(h Hash) ([]byte, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	p, err := s.db.readLocation(h)
	if err != nil {
		return nil, fmt.Errorf("read content of commit %s: %w", h, err)
	}
	content, err := s.db.readContent(p)
	if err == nil {
		err = s.checkErased(h, p)
	}
	if err == nil && content == nil {
		var r Record
		r, err = s.Record(h) // checks the hash
		content = r.Content  // it may just have been refilled
	}
	if err != nil {
		return nil, fmt.Errorf("read content of commit %s: %w", h, err)
	}
	return content, nil
}

// Record returns any stored commit with its content, even an invalid or hidden one. It checks the
// bytes against the hash.
func (s *Store) Record(h Hash) (Record, error) {
	if !s.db.beginCall() {
		return Record{}, ErrClosed
	}
	defer s.db.endCall()
	return s.db.checkedRecord(h)
}

// Imported returns the commit that an import has made from a source at a path.
func (s *Store) Imported(source, path string) (Hash, bool, error) {
	if !s.db.beginCall() {
		return Hash{}, false, ErrClosed
	}
	defer s.db.endCall()
	value, err := s.db.get(importKey(nil, source+"\x00"+path))
	if errors.Is(err, ErrNotFound) {
		return Hash{}, false, nil
	}
	if err != nil || len(value) != len(Hash{}) {
		return Hash{}, false, err
	}
	p, err := s.db.readLocation(Hash(value))
	return Hash(value), err == nil && !p.revoked, err
}

// Locate returns the log of a commit, and its sequence there as UpTo.
func (s *Store) Locate(h Hash) (Span, error) {
	if !s.db.beginCall() {
		return Span{}, ErrClosed
	}
	defer s.db.endCall()
	p, err := s.db.readLocation(h)
	if err != nil {
		return Span{}, fmt.Errorf("locate commit %s: %w", h, err)
	}
	c, err := s.db.readEntry(p)
	if err != nil {
		return Span{}, fmt.Errorf("locate commit %s: %w", h, err)
	}
	c.Hash = h
	at, err := s.Place(c)
	if err != nil {
		return Span{}, fmt.Errorf("locate commit %s: %w", h, err)
	}
	return Span{Log: at.Log, UpTo: at.Sequence}, nil
}

// Span is a part of a log: the commits after one sequence, up to another.
type Span struct {
	Log   LogID
	After uint64
	UpTo  uint64 // 0: the end of the log
}

// Range calls fn with the durable commits of the given spans, in the order of their
// arrival. It ends when fn returns false. Unknown logs have no commits.
func (s *Store) Range(spans []Span, fn func(Record) (more bool)) (err error) {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	var failed error
	err = s.eachArrival(spans, func(arrival uint64) bool {
		var r Record
		r, failed = s.db.readArrival(arrival)
		return failed == nil && fn(r)
	})
	return errors.Join(failed, err)
}

// eachArrival calls fn with the arrivals of the durable commits of spans, in order, until it returns false.
func (s *Store) eachArrival(spans []Span, fn func(arrival uint64) (more bool)) (err error) {
	var queue cursorHeap
	defer func() {
		for _, c := range queue {
			err = errors.Join(err, s.db.wrapError(c.entries.Close()))
		}
	}()
	for _, span := range spans {
		s.mu.Lock()
		l, found := s.logs.ends[span.Log]
		s.mu.Unlock()
		reach := s.Position(span.Log).Sequence
		if span.UpTo == 0 || span.UpTo > reach {
			span.UpTo = reach
		}
		if !found || span.After >= span.UpTo {
			continue
		}
		entries, err := newIterator(s.db, logKey(nil, l.number, span.After+1), logKey(nil, l.number, span.UpTo+1))
		if err != nil {
			return s.db.wrapError(err)
		}
		entries.First()
		c := &cursor{entries: entries, next: span.After + 1, last: span.UpTo}
		queue = append(queue, c)
		if err := c.move(s.db); err != nil {
			return err
		}
	}
	heap.Init(&queue)
	for len(queue) > 0 {
		c := queue[0]
		if !fn(c.at.arrival) {
			return nil
		}
		if c.next <= c.last {
			if err := c.move(s.db); err != nil {
				return err
			}
			heap.Fix(&queue, 0)
		} else if err := s.db.wrapError(heap.Pop(&queue).(*cursor).entries.Close()); err != nil {
			return err
		}
	}
	return nil
}

// cursor is a position in one log.
type cursor struct {
	entries    *pebble.Iterator
	next, last uint64 // sequences after the position
	at         logIndex
}

// move moves to the next entry.
func (c *cursor) move(db *database) (err error) {
	if !c.entries.Valid() || binary.BigEndian.Uint64(c.entries.Key()[5:]) != c.next {
		return errors.Join(db.wrapError(c.entries.Error()), fmt.Errorf("%w: log entry %d is missing", ErrCorrupt, c.next))
	}
	c.next++
	c.at, err = parseLogIndex(c.entries.Value())
	c.entries.Next()
	return err
}

// cursorHeap orders cursors by the arrival of their entry.
type cursorHeap []*cursor

func (h cursorHeap) Len() int           { return len(h) }
func (h cursorHeap) Less(i, j int) bool { return h[i].at.arrival < h[j].at.arrival }
func (h cursorHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *cursorHeap) Push(x any)        { *h = append(*h, x.(*cursor)) }
func (h *cursorHeap) Pop() any {
	old := *h
	last := old[len(old)-1]
	*h = old[:len(old)-1]
	return last
}

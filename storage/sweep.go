package storage

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/storage/format"
)

const (
	// maxSweeps is how many calls of Sweep may hold a window at a time.
	maxSweeps = 2
	// The first window has firstWindow commits, so that the receiver soon has work. Each further one is windowGrowth
	// times as large, up to maxWindow. It holds at most windowBytes of encoded commits.
	firstWindow  = 512
	windowGrowth = 16
	maxWindow    = 40_000
	windowBytes  = budget.SentCommits / maxSweeps
	// signEvery is how often Sweep gives a sign of life while it reads ahead.
	signEvery = 500 * time.Millisecond
)

// Encoder appends a commit to dst. It may call content for the content of another commit, usually a parent.
// It must keep nothing that it gets.
type Encoder func(dst []byte, r Record, content func(Hash) ([]byte, bool)) []byte

// Sweep passes the commits of [Store.Range] to emit, encoded and in the same order. It is several times as fast
// for a long history, because it reads and encodes many commits ahead, in the order of the disk.
// Meanwhile it calls emit twice a second with nil. It ends when emit returns false.
func (s *Store) Sweep(spans []Span, encode Encoder, emit func(encoded []byte) (more bool)) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	w := &window{s: s, encode: encode, emit: emit, size: firstWindow}
	defer w.release()
	var failed error
	more := true
	err := s.eachArrival(spans, func(arrival uint64) bool {
		if w.arrivals = append(w.arrivals, arrival); len(w.arrivals) == w.size {
			more, failed = w.send()
		}
		return more && failed == nil
	})
	if err != nil || failed != nil || !more {
		return errors.Join(err, failed)
	}
	_, err = w.send()
	return err
}

// window holds the commits that Sweep sends next.
type window struct {
	s        *Store
	encode   Encoder
	emit     func([]byte) bool
	size     int  // of the next window
	isLarge  bool // it counts in Store.sweeps
	arrivals []uint64
	buffer   []byte   // the encoded commits
	parts    [][2]int // where each is in buffer; empty if it was not read ahead
	before   Record   // the commit that was encoded last, with a copy of its content

	key, single []byte // reused for each commit
}

// send emits the commits of the window, and empties it.
func (w *window) send() (more bool, err error) {
	if more, err := w.readAhead(); !more || err != nil {
		return false, err
	}
	for i, part := range w.parts {
		encoded := w.buffer[part[0]:part[1]]
		if len(encoded) == 0 {
			r, err := w.s.db.readArrival(w.arrivals[i])
			if err != nil {
				return false, err
			}
			w.single = w.encode(w.single[:0], r, w.content)
			encoded = w.single
		}
		if !w.emit(encoded) {
			return false, nil
		}
	}
	w.grow()
	w.arrivals = w.arrivals[:0]
	return true, nil
}

// grow enlarges the next window, unless this is the last one, or too many sweeps have large ones.
func (w *window) grow() {
	if len(w.arrivals) < w.size {
		return
	}
	if !w.isLarge && w.s.sweeps.Add(1) > maxSweeps {
		w.s.sweeps.Add(-1)
		return
	}
	w.isLarge = true
	w.size = min(w.size*windowGrowth, maxWindow)
}

func (w *window) release() {
	if w.isLarge {
		w.s.sweeps.Add(-1)
	}
}

func (w *window) content(h Hash) ([]byte, bool) {
	if w.before.Commit != nil && w.before.Hash == h {
		return w.before.Content, true
	}
	content, err := w.s.Content(h)
	return content, err == nil
}

// readAhead encodes commits in the order of their keys. It leaves out those that take more than their share of
// the memory: these are whole texts, which gain least from that order.
func (w *window) readAhead() (more bool, err error) {
	w.buffer = w.buffer[:0]
	w.parts = append(w.parts[:0], make([][2]int, len(w.arrivals))...)
	entries, err := pebbleOf(w.s.db).NewIter(nil)
	if err != nil {
		return false, w.s.db.wrapError(err)
	}
	defer func() { err = errors.Join(err, w.s.db.wrapError(entries.Close())) }()
	contents, err := entries.Clone(pebble.CloneOptions{})
	if err != nil {
		return false, w.s.db.wrapError(err)
	}
	defer func() { err = errors.Join(err, w.s.db.wrapError(contents.Close())) }()
	places, err := w.sortedPlaces(entries)
	if err != nil {
		return false, err
	}
	limit := windowBytes
	if !w.isLarge {
		limit = windowBytes / 16
	}
	sign := time.Now().Add(signEvery)
	for i, p := range places {
		if time.Now().After(sign) {
			if !w.emit(nil) {
				return false, nil
			}
			sign = time.Now().Add(signEvery)
		}
		r, err := w.read(p, entries, contents)
		if err != nil {
			return false, err
		}
		w.single = w.encode(w.single[:0], r, w.content)
		w.before = Record{Commit: r.Commit, Content: append(w.before.Content[:0], r.Content...)}
		share, size := limit/len(places), len(w.buffer)+len(w.single)
		if size <= limit && (len(w.single) <= share || size <= share*(i+1)) {
			w.parts[p.index] = [2]int{len(w.buffer), size}
			w.buffer = append(w.buffer, w.single...)
		}
	}
	return true, nil
}

// read returns a commit. Its content is valid until the iterator moves.
func (w *window) read(p place, entries, contents *pebble.Iterator) (Record, error) {
	arrival := w.arrivals[p.index]
	w.key = pageKey(w.key[:0], p.path, partEntry, arrival)
	entry := seek(entries, w.key)
	if entry == nil {
		return Record{}, cmp.Or(w.s.db.wrapError(entries.Error()), fmt.Errorf("%w: log entry %d of %.100q is missing", ErrCorrupt, arrival, p.path))
	}
	c, err := format.ParseEntry(entry)
	if err != nil {
		return Record{}, err
	}
	c.Hash = p.hash
	w.key = pageKey(w.key[:0], p.path, partContent, arrival)
	content := seek(contents, w.key)
	return Record{Commit: c, Content: content}, w.s.db.wrapError(contents.Error())
}

// place is a commit of a window.
type place struct {
	arrivalEntry
	index int
}

// sortedPlaces returns the commits of the window in the order of their keys.
func (w *window) sortedPlaces(it *pebble.Iterator) ([]place, error) {
	places := make([]place, len(w.arrivals))
	var key []byte
	for i, arrival := range w.arrivals {
		key = arrivalKey(key[:0], arrival)
		a, err := parseArrival(seek(it, key))
		if err != nil {
			return nil, fmt.Errorf("read arrival %d: %w", arrival, cmp.Or(w.s.db.wrapError(it.Error()), err))
		}
		places[i] = place{a, i}
	}
	slices.SortFunc(places, func(a, b place) int { return cmp.Or(strings.Compare(a.path, b.path), a.index-b.index) })
	return places, nil
}

// seek returns the value of a key until the iterator moves, or nil.
func seek(it *pebble.Iterator, key []byte) []byte {
	if it.SeekPrefixGE(key) && bytes.Equal(it.Key(), key) {
		return it.Value()
	}
	return nil
}

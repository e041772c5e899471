package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
)

// History returns commits of a path that arrived before the given number, at most limit.
// The newest arrival comes first. 0 starts at the newest.
func (s *Store) History(path string, before uint64, limit int) ([]Revision, error) {
	return s.revisions(path, before, limit, false)
}

// Revisions returns all commits of a path, also those that a ban has revoked. The newest arrival
// comes first.
func (s *Store) Revisions(path string) ([]Revision, error) {
	return s.revisions(path, 0, math.MaxInt, true)
}

func (s *Store) revisions(path string, before uint64, limit int, revoked bool) ([]Revision, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	if before == 0 {
		before = ^uint64(0)
	}
	it, err := newIterator(s.db, pageKey(nil, path, partEntry, 0), pageKey(nil, path, partEntry, before))
	if err != nil {
		return nil, s.db.wrapError(err)
	}
	var all []Revision
	for ok := it.Last(); ok && len(all) < limit && err == nil; ok = it.Prev() {
		key := it.Key()
		all, err = s.appendShown(all, binary.BigEndian.Uint64(key[len(key)-8:]), it.Value(), revoked)
	}
	if err = errors.Join(err, s.db.wrapError(it.Close())); err != nil {
		return nil, fmt.Errorf("read history of %.100q: %w", path, err)
	}
	return all, nil
}

// appendShown appends the commit of a log entry, unless it is invalid. It leaves out a revoked one
// unless these are wanted.
func (s *Store) appendShown(all []Revision, arrival uint64, entry []byte, revoked bool) ([]Revision, error) {
	value, err := s.db.get(arrivalKey(make([]byte, 0, 16), arrival))
	if err != nil {
		return all, fmt.Errorf("read arrival %d: %w", arrival, err)
	}
	a, err := parseArrival(value)
	if err != nil || a.invalid || a.revoked && !revoked {
		return all, err
	}
	c, err := format.ParseEntry(entry)
	if err != nil {
		return all, err
	}
	c.Hash = a.hash
	return append(all, Revision{Commit: s.erased.shown(c), Arrival: arrival, Revoked: a.revoked}), nil
}

// Paths returns paths that begin with prefix and come after the path after, with their
// heads, at most limit. They are sorted by their bytes.
func (s *Store) Paths(prefix, after string, limit int) ([]PathHeads, error) {
	return s.listPaths(keyHeads, prefix, after, limit)
}

// Diverged returns paths with several heads that come after the path after, at most limit.
func (s *Store) Diverged(after string, limit int) ([]PathHeads, error) {
	return s.listPaths(keyDiverged, "", after, limit)
}

// Files is Paths for files only.
func (s *Store) Files(prefix, after string, limit int) ([]PathHeads, error) {
	return s.listPaths(keyFilePath, prefix, after, limit)
}

func (s *Store) listPaths(prefix byte, below, after string, limit int) ([]PathHeads, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	lower := pathKey(nil, prefix, below)
	upper := keyAfter(lower)
	if after >= below && after != "" {
		lower = append(pathKey(nil, prefix, after), 0)
	}
	it, err := newIterator(s.db, lower, upper)
	if err != nil {
		return nil, s.db.wrapError(err)
	}
	var all []PathHeads
	for ok := it.First(); ok && len(all) < limit && err == nil; ok = it.Next() {
		entry := PathHeads{Path: string(it.Key()[1:])}
		if prefix == keyHeads {
			entry.Heads, err = format.ParseHeads(it.Value())
		} else {
			entry.Heads, err = s.db.readHeads(entry.Path)
		}
		all = append(all, entry)
	}
	if err = errors.Join(err, s.db.wrapError(it.Close())); err != nil {
		return nil, fmt.Errorf("list paths: %w", err)
	}
	return all, nil
}

// maxNewestScan is the number of commits that one call of NewestPaths reads.
const maxNewestScan = 200_000

// NewestArrival returns the arrival of the newest head, or 0.
func (p PathHeads) NewestArrival() (newest uint64) {
	for _, h := range p.Heads {
		newest = max(newest, h.Arrival)
	}
	return newest
}

// NewestPaths calls fn with paths that begin with prefix. The path with the newest head
// comes first. It skips paths whose newest head arrived at or after the given number,
// unless that is 0.
//
// It ends when fn returns false, or after maxNewestScan commits. It returns the number
// with which to continue, or 0 at the end. All results come from one snapshot.
func (s *Store) NewestPaths(prefix string, before uint64, fn func(PathHeads) (more bool)) (next uint64, err error) {
	if !s.db.beginCall() {
		return 0, ErrClosed
	}
	defer s.db.endCall()
	upper := []byte{keyArrival + 1}
	if before != 0 {
		upper = arrivalKey(nil, before)
	}
	now := pebbleOf(s.db).NewSnapshot()
	defer now.Close()
	it, err := now.NewIter(&pebble.IterOptions{LowerBound: arrivalKey(nil, 0), UpperBound: upper})
	if err != nil {
		return 0, s.db.wrapError(err)
	}
	done := make(map[string]bool) // paths that need no further look
	looked := 0
	for ok := it.Last(); ok; ok = it.Prev() {
		if looked++; looked > maxNewestScan {
			break
		}
		var a arrivalEntry
		if a, err = parseArrival(it.Value()); err != nil {
			break
		}
		next = binary.BigEndian.Uint64(it.Key()[1:])
		if a.invalid || a.revoked || !strings.HasPrefix(a.path, prefix) || done[a.path] {
			continue
		}
		p := PathHeads{Path: a.path}
		if p.Heads, err = headsIn(now, a.path); err != nil {
			break
		}
		newest := p.NewestArrival()
		if newest == next && !fn(p) {
			break
		}
		// A parent that arrived after its child is newer than the head. The head is still
		// to come then.
		done[a.path] = newest == next || before != 0 && newest >= before
	}
	more := it.Valid()
	if err = errors.Join(s.db.wrapError(err), s.db.wrapError(it.Close())); err != nil {
		return 0, fmt.Errorf("list newest paths: %w", err)
	}
	if !more {
		next = 0
	}
	return next, nil
}

// headsIn reads the heads of a path from a snapshot.
func headsIn(at *pebble.Snapshot, path string) ([]Head, error) {
	value, closer, err := at.Get(pathKey(make([]byte, 0, 128), keyHeads, path))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read heads of %.100q: %w", path, err)
	}
	defer closer.Close()
	return format.ParseHeads(value)
}

// Arrival is a commit in the order in which commits reached this node.
type Arrival struct {
	Number uint64
	Path   string
	Ban    bool // the commit bans a node, so it may change pages with older commits
}

// Arrivals returns commits that changed pages or files, or banned a node, at most limit.
// They come after an arrival number, in the order in which they became visible. Next is
// the number with which to continue.
func (s *Store) Arrivals(after uint64, limit int) (all []Arrival, next uint64, err error) {
	if !s.db.beginCall() {
		return nil, 0, ErrClosed
	}
	defer s.db.endCall()
	last := s.LastArrival()
	if after >= last {
		return nil, after, nil
	}
	it, err := newIterator(s.db, arrivalKey(nil, after+1), arrivalKey(nil, last+1))
	if err != nil {
		return nil, 0, s.db.wrapError(err)
	}
	for ok := it.First(); ok && len(all) < limit; ok = it.Next() {
		var a arrivalEntry
		if a, err = parseArrival(it.Value()); err != nil {
			break
		}
		after = binary.BigEndian.Uint64(it.Key()[1:])
		ban := format.IsBanPath(a.path)
		if !a.invalid && !a.revoked && (ban || format.ListedPath(a.path)) {
			all = append(all, Arrival{after, a.path, ban})
		}
	}
	if !it.Valid() {
		after = last
	}
	if err = errors.Join(s.db.wrapError(err), s.db.wrapError(it.Close())); err != nil {
		return nil, 0, fmt.Errorf("read arrivals: %w", err)
	}
	return all, after, nil
}

// LastArrival returns the arrival number of the newest visible commit.
func (s *Store) LastArrival() uint64 { return s.pub.arrival.Load() }

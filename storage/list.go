package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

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

// NewestArrival returns the arrival of the newest head, or 0.
func (p PathHeads) NewestArrival() (newest uint64) {
	for _, h := range p.Heads {
		newest = max(newest, h.Arrival)
	}
	return newest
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

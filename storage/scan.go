package storage

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
)

// Scan calls fn with the valid commits that want accepts, by path and arrival, as of one moment. These include
// revoked and hidden ones, unmasked. want gets a commit without its hash. The content is valid until fn returns.
//
// It reads the log entries of the paths that wantPath accepts. If that is nil it reads all, and unpacks all texts, among
// which the entries lie; that is for rare work.
func (s *Store) Scan(ctx context.Context, wantPath func(string) bool, want func(*Commit) bool, fn func(r Revision, content []byte) error) (err error) {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	entries, err := newIterator(s.db, []byte{keyPage}, []byte{keyPage + 1})
	if err != nil {
		return s.db.wrapError(err)
	}
	defer func() { err = errors.Join(err, s.db.wrapError(entries.Close())) }()
	contents, err := entries.Clone(pebble.CloneOptions{})
	if err != nil {
		return s.db.wrapError(err)
	}
	defer func() { err = errors.Join(err, s.db.wrapError(contents.Close())) }()
	if wantPath == nil {
		return scanEntries(ctx, s, entries, contents, want, fn)
	}
	entries.SetBounds([]byte{keyArrival}, []byte{keyArrival + 1})
	paths, err := arrivedPaths(entries, wantPath)
	if err != nil {
		return s.db.wrapError(err)
	}
	for _, path := range paths {
		first := append(pathKey(nil, keyPage, path), 0)
		entries.SetBounds(first, keyAfter(first))
		if err := scanEntries(ctx, s, entries, contents, want, fn); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// arrivedPaths returns the wanted paths of some arrivals, sorted.
func arrivedPaths(arrivals *pebble.Iterator, wantPath func(string) bool) ([]string, error) {
	paths := map[string]bool{}
	for ok := arrivals.First(); ok; ok = arrivals.Next() {
		a, err := parseArrival(arrivals.Value())
		if err != nil {
			return nil, err
		}
		if wantPath(a.path) {
			paths[a.path] = true
		}
	}
	return slices.Sorted(maps.Keys(paths)), arrivals.Error()
}

// scanEntries is Scan within the bounds of entries.
func scanEntries(ctx context.Context, s *Store, entries, contents *pebble.Iterator, want func(*Commit) bool, fn func(Revision, []byte) error) error {
	for ok := entries.First(); ok && ctx.Err() == nil; {
		key := entries.Key() // it ends with: 0, part, arrival (8 bytes)
		if len(key) < 11 {
			return fmt.Errorf("%w: key of a commit is cut", ErrCorrupt)
		}
		if key[len(key)-9] != partEntry {
			ok = entries.SeekGE(keyAfter(key[:len(key)-8]))
			continue
		}
		c, err := format.ParseEntry(entries.Value())
		if err == nil && want(c) {
			err = visitEntry(s, c, binary.BigEndian.Uint64(key[len(key)-8:]), contents, fn)
		}
		if err != nil {
			return err
		}
		ok = entries.Next()
	}
	return cmp.Or(s.db.wrapError(entries.Error()), ctx.Err()) // new bounds would clear the error
}

// visitEntry completes a log entry for Scan.
func visitEntry(s *Store, c *Commit, arrival uint64, contents *pebble.Iterator, fn func(Revision, []byte) error) error {
	value, err := s.db.get(arrivalKey(nil, arrival))
	if err != nil {
		return fmt.Errorf("read arrival %d: %w", arrival, err)
	}
	a, err := parseArrival(value)
	if err != nil {
		return err
	}
	c.Hash = a.hash
	content := seek(contents, pageKey(nil, c.Path, partContent, arrival))
	if err := contents.Error(); err != nil {
		return s.db.wrapError(err)
	}
	if isInvalid(Record{Commit: c, Content: content}, a.invalid) {
		return nil
	}
	return fn(Revision{Commit: c, Arrival: arrival, Revoked: a.revoked}, content)
}

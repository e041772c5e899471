package storage

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
)

// Scan calls fn with the valid commits that want accepts among those whose paths begin with prefix, by path and arrival, as of one moment. These include
// revoked and hidden ones, unmasked. want gets a commit without its hash. The content is valid until fn returns.
//
// It reads all their log entries, so it is for rare work.
func (s *Store) Scan(ctx context.Context, prefix string, want func(*Commit) bool, fn func(r Revision, content []byte) error) (err error) {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	first := pathKey(nil, keyPage, prefix)
	entries, err := newIterator(s.db, first, keyAfter(first))
	if err != nil {
		return s.db.wrapError(err)
	}
	defer func() { err = errors.Join(err, s.db.wrapError(entries.Close())) }()
	contents, err := entries.Clone(pebble.CloneOptions{})
	if err != nil {
		return s.db.wrapError(err)
	}
	defer func() { err = errors.Join(err, s.db.wrapError(contents.Close())) }()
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
	return ctx.Err()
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

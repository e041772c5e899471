package storage

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// Refill gives stubs their contents back, in one synced batch. It skips commits that are whole or hidden. If a
// content is not the one that was signed, it returns ErrInvalid and changes nothing. The chunks of a file count as
// missing afterwards, so neighbors send them.
func (s *Store) Refill(contents map[Hash][]byte) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	s.erased.writing.Lock()
	defer s.erased.writing.Unlock()
	records, size, err := s.completeStubs(contents)
	if err != nil || len(records) == 0 {
		return err
	}
	if err := s.dir.checkUrgent(2 * size); err != nil {
		return err
	}
	batch := s.db.NewBatch()
	defer batch.Close()
	if err := s.applyRefill(batch, records); err != nil {
		return err
	}
	defer s.erased.announce()
	return s.db.awaitSync(batch)
}

// completeStubs returns the verified records, and about how many bytes they have.
func (s *Store) completeStubs(contents map[Hash][]byte) (records []Record, size int, err error) {
	set := s.Erased()
	for h, content := range contents {
		if _, hidden := set.hidden[h]; hidden || !set.IsStub(h) {
			continue
		}
		r, err := s.db.checkedRecord(h)
		if err != nil {
			return nil, 0, err
		}
		r.Erased, r.Content = false, content
		if err := errors.Join(r.Verify(content), r.CheckContent(content)); err != nil {
			return nil, 0, fmt.Errorf("refill commit %s: %w", h, err)
		}
		records = append(records, r)
		size += recordSize(r)
	}
	return records, size, nil
}

// applyRefill writes the batch without waiting for the disk.
func (s *Store) applyRefill(batch pebbleBatch, records []Record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.beginIn(batch, 0)
	if s.mu.failed != nil {
		return s.mu.failed
	}
	var whole []*Commit
	for _, r := range records {
		p, err := s.db.readLocation(r.Hash)
		if err != nil {
			return err
		}
		err = errors.Join(t.writePage(r, p.arrival), t.batch.Delete(stubKey(r.Hash), nil))
		if err == nil && r.Kind.HasChunks() {
			err = t.indexFile(r.Content, p.arrival)
		}
		if err != nil {
			return err
		}
		whole = append(whole, r.Commit)
	}
	if err := s.db.ApplyNoSyncWait(t.batch, pebble.Sync); err != nil {
		return s.mu.poison(err)
	}
	s.files.noteApplied(t.incomplete, t.usedChunks)
	s.erased.noteStubs(whole)
	return nil
}

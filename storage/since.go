package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"
)

// FirstArrivalSince returns an arrival below which no commit was made at or after a time, by the clock of its node.
// Commits arrive in no order of time, but each log is written in that order. So it reads a few commits of each log.
//
// If a clock was set back to before the time while its node ran, what that node made until then may count as older too.
func (s *Store) FirstArrivalSince(since time.Time) (uint64, error) {
	if !s.db.beginCall() {
		return 0, ErrClosed
	}
	defer s.db.endCall()
	first := s.LastArrival() + 1
	// Detached commits stand in no log. They come first, since one that is attached meanwhile is then found in its log.
	err := s.db.scan([]byte{keyDetached}, func(_, value []byte) error {
		if len(value) != 8 {
			return fmt.Errorf("%w: arrival of a detached commit has %d bytes", ErrCorrupt, len(value))
		}
		first = min(first, binary.BigEndian.Uint64(value))
		return nil
	})
	if err != nil {
		return 0, fmt.Errorf("list detached commits: %w", err)
	}
	err = s.db.scan([]byte{keyVector}, func(_, value []byte) error {
		log, err := parseLogState(value[:min(len(value), 32)]) // a branch has further fields
		if err != nil {
			return err
		}
		arrival, found, err := s.db.firstOfLogSince(log, since.Unix())
		if found {
			first = min(first, arrival)
		}
		return err
	})
	if errors.Is(err, ErrNotFound) { // a fork has just moved commits to another branch
		return 1, nil
	}
	if err != nil {
		return 0, fmt.Errorf("find the commits since %s: %w", since.Format(time.RFC3339), err)
	}
	return first, nil
}

// firstOfLogSince bisects a log for the arrival of its first commit at or after a Unix time. It begins with the last
// commit, because most logs have ended long ago.
func (db *database) firstOfLogSince(log logState, since int64) (arrival uint64, found bool, err error) {
	older, newer := uint64(0), log.sequence+1
	for sequence := log.sequence; older+1 < newer; sequence = (older + newer) / 2 {
		at, err := db.readLogIndex(log.number, sequence)
		if err != nil {
			return 0, false, err
		}
		p, err := db.readLocation(at.hash)
		if err != nil {
			return 0, false, err
		}
		c, err := db.readEntry(p)
		if err != nil {
			return 0, false, err
		}
		if c.Committer.Time < since {
			older = sequence
		} else {
			newer, arrival, found = sequence, at.arrival, true
		}
	}
	return arrival, found, nil
}

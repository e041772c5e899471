package storage

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/storage/archive"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/recovery"
)

// Merged counts what a store has taken from a backup.
type Merged struct {
	Commits   int
	FileBytes int64
	Left      int // commits that are of another wiki, or follow one that neither has
}

// MergeBackup gives a store the commits and chunks of a backup that it lacks. They enter like those of a neighbor, so
// they are verified, bans and erasures hold, and later saves stay. After an error, the store keeps what it has taken.
func MergeBackup(ctx context.Context, s *Store, from io.Reader) (Merged, error) {
	if !s.db.beginCall() {
		return Merged{}, ErrClosed
	}
	defer s.db.endCall()
	if !s.recovery.merging.TryLock() {
		return Merged{}, errors.New("another backup is being read")
	}
	defer s.recovery.merging.Unlock()
	if err := s.dir.checkSpace(0); err != nil {
		return Merged{}, err
	}
	sorted, err := openUnshared(s.cfg, s.dir, sortName)
	if err != nil {
		return Merged{}, err
	}
	m := &backupMerge{ctx: ctx, s: s, sorted: sorted, wanted: map[uint64]bool{}}
	if _, err = readBackup(from, m.take); err == nil {
		err = m.receiveAll()
	}
	return m.Merged, errors.Join(err, sorted.Close(), s.fs.RemoveAll(filepath.Join(s.cfg.Dir, sortName)))
}

// backupMerge reads one backup. That lists commits by path, so a second database sorts them by arrival, as in a repair.
type backupMerge struct {
	Merged
	ctx     context.Context
	s       *Store
	sorted  *database
	wanted  map[uint64]bool // the arrivals in sorted whose contents are still to come
	waiting bool            // sorted has commits that the store has not seen
}

func (m *backupMerge) take(name string, content []byte) error {
	if err := m.ctx.Err(); err != nil {
		return err
	}
	if strings.HasPrefix(name, databasePart) {
		return m.sort(content)
	}
	hex, isChunk := strings.CutPrefix(name, chunkPart)
	if !isChunk {
		return nil
	}
	id, err := format.ParseChunkID(hex)
	if err != nil {
		return fmt.Errorf("%w: chunk %s", archive.ErrDamaged, hex)
	}
	if err := m.receiveAll(); err != nil { // the commits say which chunks are missing
		return err
	}
	stored, err := m.s.PutMissingChunk(m.ctx, id, content)
	if stored {
		m.FileBytes += int64(len(content))
	}
	return err
}

// sort keeps those commits of a part that the store lacks.
func (m *backupMerge) sort(part []byte) error {
	batch := m.sorted.NewBatch()
	defer batch.Close()
	err := eachPair(part, func(key, value []byte) error {
		if key[0] != keyPage || len(key) < 11 || !m.wants(key, value) {
			return nil
		}
		m.waiting = true
		return collectCommit(batch, recovery.Entry{Key: key, Value: value})
	})
	if err == nil {
		err = m.s.dir.checkSpace(2 * batch.Len())
	}
	if err != nil {
		return err
	}
	return m.sorted.commitUnsynced(batch)
}

func (m *backupMerge) wants(key, value []byte) bool {
	arrival := binary.BigEndian.Uint64(key[len(key)-8:])
	if key[len(key)-9] != partEntry {
		defer delete(m.wanted, arrival)
		return m.wanted[arrival]
	}
	c, err := format.ParseEntry(value)
	if err != nil || c.Sequence <= m.s.Position(c.Log).Sequence {
		return false
	}
	m.wanted[arrival] = true
	return true
}

// receiveAll makes passes while they bring something, because a voucher has arrived after the commits that it covers.
func (m *backupMerge) receiveAll() error {
	for m.waiting {
		before := m.Commits
		if err := m.pass(); err != nil {
			return err
		}
		m.waiting = m.Left > 0 && m.Commits > before
	}
	return nil
}

func (m *backupMerge) pass() error {
	var batch []Record
	size := 0
	m.Left = 0
	flush := func() error {
		got, err := m.s.Receive(m.ctx, batch)
		batch, size = nil, 0
		m.Commits += got.Accepted
		for _, refused := range got.Refused {
			m.Left += refused
		}
		return err
	}
	err := m.sorted.scan([]byte{sortArrival}, func(key, _ []byte) error {
		r, _, ok, err := m.sorted.sortedRecord(binary.BigEndian.Uint64(key), string(key[8:]))
		if err != nil || !ok {
			m.Left++
			return err
		}
		batch = append(batch, r)
		size += recordSize(r)
		if size < rebuildBatch && len(batch) < maxBatchDrafts {
			return nil
		}
		return flush()
	})
	if err != nil {
		return err
	}
	return flush()
}

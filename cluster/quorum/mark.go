package quorum

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"

	"github.com/erwik/erwik/storage/table"
)

// Pebble takes damage near the end of its write-ahead log for a torn write, and silently drops the rest. A voter
// must not forget what it has acknowledged, so the store counts its writes twice: in the table, and then in a file.
const (
	writesKey = "writes"
	markName  = "mark"
)

// checkMark returns an error if the table has fewer writes than the file at path. Later writes update the file.
func (s *raftStore) checkMark(path string) error {
	mark, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if s.writes, err = s.GetUint64([]byte(writesKey)); err != nil && !errors.Is(err, errNoValue) {
		return err
	}
	if len(mark) == 8 && binary.BigEndian.Uint64(mark) > s.writes {
		return fmt.Errorf("%w: the log has %d of %d synced writes", table.ErrDamaged, s.writes, binary.BigEndian.Uint64(mark))
	}
	s.mark = path
	return nil
}

// commit syncs a batch and counts it. The caller holds mu.
func (s *raftStore) commit(batch *table.Batch) error {
	s.writes++
	count := binary.BigEndian.AppendUint64(nil, s.writes)
	batch.Set(valueKey([]byte(writesKey)), count)
	if err := batch.Commit(table.Synced); err != nil || s.mark == "" {
		return err
	}
	// The batch is durable. A mark that lags only weakens the check, while an error could make Raft panic.
	if f, err := os.OpenFile(s.mark, os.O_WRONLY|os.O_CREATE, 0o600); err == nil {
		f.Write(count)
		f.Close()
	}
	if s.written != nil {
		s.written()
	}
	return nil
}

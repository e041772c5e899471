package datadir

import (
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/slot"
)

// HighWater is the high-water mark: the last save that this node acknowledged. It
// reveals lost saves, because Pebble cuts a damaged write-ahead log without an error.
type HighWater struct {
	Log      format.LogID
	Sequence uint64
	Hash     format.Hash
}

const (
	highWaterName     = "mark"
	highWaterSlotSize = 128
)

// appendTo appends the payload of a slot: log, sequence, hash.
func (m HighWater) appendTo(b []byte) []byte {
	b, _ = m.Log.AppendBinary(b)
	b = binary.BigEndian.AppendUint64(b, m.Sequence)
	return append(b, m.Hash[:]...)
}

func parseHighWater(b []byte) HighWater {
	return HighWater{Log: format.LogIDFromBytes(b), Sequence: binary.BigEndian.Uint64(b[40:]), Hash: format.Hash(b[48:])}
}

// HighWaterFile is the open file of the mark. One goroutine at a time writes it.
type HighWaterFile struct {
	file vfs.File
	turn uint64
}

// OpenHighWater opens or makes the file, and returns the newest mark in it.
func OpenHighWater(fs vfs.FS, dir string) (*HighWaterFile, HighWater, error) {
	path := filepath.Join(dir, highWaterName)
	f, err := fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, HighWater{}, fmt.Errorf("open high-water mark %s: %w", path, err)
	}
	var newest HighWater
	m := &HighWaterFile{file: f}
	for i := range 2 {
		if turn, payload := slot.Read(f, highWaterSlotSize, i); turn > m.turn {
			newest, m.turn = parseHighWater(payload), turn
		}
	}
	if err := SyncDir(fs, dir); err != nil {
		return nil, HighWater{}, errors.Join(err, f.Close())
	}
	return m, newest, nil
}

// Write replaces the mark without a sync. The mark survives a crash of the process.
// After a power failure it may be older, which can only hide a loss.
func (m *HighWaterFile) Write(to HighWater) error {
	m.turn++
	payload := to.appendTo(make([]byte, 0, highWaterSlotSize))
	if err := slot.Write(m.file, highWaterSlotSize, m.turn, payload); err != nil {
		return fmt.Errorf("write high-water mark: %w", err)
	}
	return nil
}

// Close closes the file.
func (m *HighWaterFile) Close() error { return m.file.Close() }

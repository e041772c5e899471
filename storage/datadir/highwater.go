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
	highWaterSize     = format.LogIDSize + 8 + len(format.Hash{})
)

// appendTo appends the payload of a slot up to its digest: log, sequence, hash.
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
	file   vfs.File
	turn   uint64
	digest [32]byte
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
			copy(m.digest[:], payload[highWaterSize:])
		}
	}
	if err := SyncDir(fs, dir); err != nil {
		return nil, HighWater{}, errors.Join(err, f.Close())
	}
	return m, newest, nil
}

// Write replaces the mark without a sync. The mark survives a crash of the process.
// After a power failure it may be older, which can only hide a loss.
func (m *HighWaterFile) Write(to HighWater) error { return m.WriteWithDigest(to, [32]byte{}) }

// WriteWithDigest is Write, and stores a digest of other state in the same slot, so both are of one moment.
func (m *HighWaterFile) WriteWithDigest(to HighWater, digest [32]byte) error {
	m.turn++
	m.digest = digest
	payload := to.appendTo(make([]byte, 0, highWaterSlotSize))
	payload = append(payload, digest[:]...)
	if err := slot.Write(m.file, highWaterSlotSize, m.turn, payload); err != nil {
		return fmt.Errorf("write high-water mark: %w", err)
	}
	return nil
}

// Digest returns the digest of the newest mark. It is zero after Write, and so in the files of releases up to 0.6.0.
func (m *HighWaterFile) Digest() [32]byte { return m.digest }

// Close closes the file.
func (m *HighWaterFile) Close() error { return m.file.Close() }

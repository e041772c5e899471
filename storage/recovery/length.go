package recovery

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/slot"
)

const (
	lengthName     = "manifest-mark" // in the directory of the database; Pebble ignores it
	lengthSlotSize = 32
)

// lengthSlot is the length of a manifest when it was last synced.
type lengthSlot struct {
	turn, manifest uint64
	length         int64
}

// encode returns the payload of the slot: the number of the manifest, and its length.
func (e lengthSlot) encode() []byte {
	b := binary.BigEndian.AppendUint64(nil, e.manifest)
	return binary.BigEndian.AppendUint64(b, uint64(e.length))
}

// manifestLengths records how long the manifests of a database were when they were
// last synced. It reveals a manifest that was cut between two edits. It is written
// without a sync, so after a power failure it may name a shorter length.
type manifestLengths struct {
	fs    vfs.FS
	path  string
	slots [2]lengthSlot
}

// readManifestLengths reads the file, and ignores damaged slots.
func readManifestLengths(fs vfs.FS, dir string) *manifestLengths {
	m := &manifestLengths{fs: fs, path: filepath.Join(dir, lengthName)}
	file, _ := datadir.ReadUpTo(fs, m.path, 2*lengthSlotSize)
	for i := range m.slots {
		if turn, b := slot.Read(bytes.NewReader(file), lengthSlotSize, i); turn > 0 {
			m.slots[i] = lengthSlot{turn, binary.BigEndian.Uint64(b), int64(binary.BigEndian.Uint64(b[8:]))}
		}
	}
	return m
}

// of returns the recorded length of a manifest, or 0.
func (m *manifestLengths) of(manifest uint64) (length int64) {
	for _, s := range m.slots {
		if s.manifest == manifest {
			length = max(length, s.length)
		}
	}
	return length
}

func (m *manifestLengths) write(manifest uint64, length int64) (err error) {
	next := lengthSlot{max(m.slots[0].turn, m.slots[1].turn) + 1, manifest, length}
	f, err := m.fs.OpenReadWrite(m.path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return fmt.Errorf("open %s: %w", m.path, err)
	}
	m.slots[next.turn%2] = next
	if err = slot.Write(f, lengthSlotSize, next.turn, next.encode()); err != nil {
		err = fmt.Errorf("write %s: %w", m.path, err)
	}
	return joinClose(err, f)
}

// manifestFile is a manifest that Pebble writes. Each sync records its length.
type manifestFile struct {
	vfs.File
	lengths *manifestLengths
	failed  func(error) // called if the length can't be recorded; Pebble goes on
	number  uint64
	length  int64
}

func (f *manifestFile) Write(b []byte) (int, error) {
	n, err := f.File.Write(b)
	f.length += int64(n)
	return n, err
}

func (f *manifestFile) Sync() error {
	if err := f.File.Sync(); err != nil {
		return err
	}
	if err := f.lengths.write(f.number, f.length); err != nil {
		f.failed(err)
	}
	return nil
}

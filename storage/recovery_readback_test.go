package storage

import (
	"encoding/hex"
	"errors"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestReadBackSeesTheDiskBehindTheCache(t *testing.T) {
	fs := vfs.NewMem()
	s := newScrubClock().open(t, fs, nil)
	for i := range 20 {
		mustSave(t, s, page(fmt.Sprintf("P%d.md", i), hex.EncodeToString(randomBytes(uint64(i), 4000))))
	}
	if err := NewReadBack(s).Run(t.Context()); err != nil { // all blocks are in the cache now
		t.Fatalf("got %v, want an intact store", err)
	}
	flipIn(t, fs, largestTable(t, fs))
	if err := NewReadBack(s).Run(t.Context()); !errors.Is(err, ErrCorrupt) || s.Damage().What == "" {
		t.Errorf("got %v and %+v, want ErrCorrupt and a request for a repair", err, s.Damage())
	}
}

// TestReadBackReadsAChunkUntilItIsIntact has a disk that also spoils the replacement of a chunk.
func TestReadBackReadsAChunkUntilItIsIntact(t *testing.T) {
	fs := vfs.NewMem()
	a, b := openTest(t, vfs.NewMem(), "a"), newScrubClock().open(t, fs, nil)
	if err := b.Admit(t.Context(), a.Node(), "a"); err != nil {
		t.Fatal(err)
	}
	file := mustSave(t, a, upload(t, a, "x.bin", string(randomBytes(9, MaxChunk+500))))[0]
	mustReceive(t, b, records(t, a, nil))
	reading := NewReadBack(b)
	want := func(when string, incomplete int) {
		t.Helper()
		err := reading.Run(t.Context())
		if got := int(b.Stats().Incomplete); err != nil || got != incomplete || reading.HasUnread() {
			t.Errorf("%s: got %v, %d incomplete files, unread: %t; want %d, and none unread", when, err, got, reading.HasUnread(), incomplete)
		}
	}
	fetch := func() {
		t.Helper()
		if err := fetchMissing(b, a); err != nil || !reading.HasUnread() {
			t.Fatalf("after a fetch: got %v, unread: %t; want an unread chunk", err, reading.HasUnread())
		}
	}
	want("before the first fetch", 1)
	for range 2 {
		fetch()
		flipIn(t, fs, b.files.chunks.PathOf(checkedManifest(t, a, file.Hash).Chunks[1]))
		want("after a flip", 1)
	}
	fetch()
	want("at the end", 0)
}

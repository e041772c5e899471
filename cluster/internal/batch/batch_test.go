package batch

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage"
)

func TestBatchRoundTrip(t *testing.T) {
	s, records := revisedPage(t, 20)
	var p Packer
	base := func(h storage.Hash) ([]byte, bool) {
		content, err := s.Content(h)
		return content, err == nil
	}
	var batch, whole []byte
	for _, r := range records {
		batch = AppendRecord(batch, r, base)
		whole = AppendRecord(whole, r, nil)
	}
	if len(batch)*4 > len(whole) {
		t.Errorf("deltas take %d bytes, whole texts %d", len(batch), len(whole))
	}
	packed := p.Pack(nil, batch)
	raw, err := p.Unpack(nil, packed)
	if err != nil || !bytes.Equal(raw, batch) {
		t.Fatalf("unpack: %v", err)
	}
	t.Logf("%d records: %d bytes whole, %d as deltas, %d packed", len(records), len(whole), len(batch), len(packed))
	known := NewCache()
	i := 0
	err = ParseRecords(raw, known.Get, func(r storage.Record) error {
		known.Add(r)
		if r.Hash != records[i].Hash || !bytes.Equal(r.Content, records[i].Content) {
			t.Errorf("record %d came as another", i)
		}
		i++
		return nil
	})
	if err != nil || i != len(records) {
		t.Fatalf("%d of %d records: %v", i, len(records), err)
	}
}

func TestBombsAreRefused(t *testing.T) {
	var p Packer
	bomb := p.Pack(nil, make([]byte, MaxSize+1))
	if len(bomb) > 64<<10 {
		t.Fatalf("the bomb has %d bytes", len(bomb))
	}
	if _, err := p.Unpack(nil, bomb); err == nil {
		t.Error("a frame that unpacks to more than the maximum was unpacked")
	}
	for _, b := range [][]byte{nil, {7, 1, 2}, {codecZstd, 1, 2, 3}, make([]byte, MaxSize+1)} {
		if _, err := p.Unpack(nil, b); err == nil {
			t.Errorf("unpacked %d bytes of garbage", len(b))
		}
	}
}

//suite:decoders
func FuzzRecords(f *testing.F) {
	_, records := revisedPage(f, 4)
	for _, r := range records {
		f.Add(AppendRecord(nil, r, nil))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		total := 0
		ParseRecords(b, func(storage.Hash) ([]byte, bool) { return []byte("base"), true }, func(r storage.Record) error {
			total += len(r.Content)
			return nil
		})
		if total > 4*len(b)+4 {
			t.Errorf("%d bytes became %d", len(b), total)
		}
	})
}

func TestDeltaWithoutBaseIsAskedForAgain(t *testing.T) {
	s, records := revisedPage(t, 3)
	base := func(h storage.Hash) ([]byte, bool) {
		content, err := s.Content(h)
		return content, err == nil
	}
	delta := AppendRecord(nil, records[1], base)
	err := ParseRecords(delta, func(storage.Hash) ([]byte, bool) { return nil, false }, func(storage.Record) error { return nil })
	if !errors.Is(err, ErrNoDeltaBase) {
		t.Errorf("got %v", err)
	}
}

// revisedPage returns a store with a page whose many revisions differ in one line, and its commits.
func revisedPage(t testing.TB, revisions int) (*storage.Store, []storage.Record) {
	t.Helper()
	s, err := storage.Open(storage.Config{Dir: "/data", FS: vfs.NewMem(), Name: "source"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	body := bytes.Repeat([]byte("a line that stays as it is\n"), 100)
	draft := storage.Draft{Kind: storage.KindPage, Path: "A.md", Author: storage.Ident{Name: "Ann"}}
	var all []storage.Record
	for i := range revisions {
		draft.Content = fmt.Appendf(nil, "%srevision %d\n%s", body, i, body)
		made, err := s.Save(t.Context(), draft)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, storage.Record{Commit: made[0], Content: draft.Content})
		draft.Parents = []storage.Hash{made[0].Hash}
	}
	return s, all
}

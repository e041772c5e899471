package storage

import (
	"bytes"
	"context"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
)

func TestBackupCountsWhatItCannotRead(t *testing.T) {
	fs := vfs.NewMem()
	s := openTest(t, fs, "e1")
	saved := mustSave(t, s, upload(t, s, "a.bin", "lost"), upload(t, s, "b.bin", "kept"))
	text, err := s.Content(saved[0].Hash)
	if err != nil {
		t.Fatal(err)
	}
	manifest, _ := ParseManifest(text)
	if err := fs.Remove(s.files.chunks.PathOf(manifest.Chunks[0])); err != nil {
		t.Fatal(err)
	}
	if _, about := restore(t, backup(t, s), false); about.Incomplete != 1 {
		t.Errorf("%+v", about)
	}
}

func TestSupplement(t *testing.T) {
	fs, id := vfs.NewMem(), strings.Repeat("a", 64)
	s := openTest(t, fs, "e1")
	for dir, name := range map[string]string{"/data/blobs/cached": id, "/data/topics/abc": "1.log"} {
		if err := errors.Join(fs.MkdirAll(dir, 0o700), datadir.WriteFile(fs, dir, name, []byte("content"))); err != nil {
			t.Fatal(err)
		}
	}
	lacks := Inventory{Lacks: []BackupItem{{Kind: "object", Count: 2}, {Kind: "kept subject", Count: 5, Expected: true}}}
	for kinds, extra := range map[int]Supplement{
		1: {Inventory: lacks},
		2: {Inventory: lacks, Blobs: []string{id}},
		3: {Inventory: lacks, Blobs: []string{id}, Messages: []string{"abc/1.log", "abc/expired.log"}},
	} {
		var file bytes.Buffer
		if err := s.BackupWith(t.Context(), &file, func(context.Context) (Supplement, error) { return extra, nil }); err != nil {
			t.Fatal(err)
		}
		restored, about := restore(t, file.Bytes(), false)
		if about.Incomplete != 2 || len(about.Inventory.Lacks) != 2 || datadir.IsRestricted(restored, "/data") {
			t.Errorf("%d kinds: %+v", kinds, about)
		}
		for path, from := range map[string]int{"/data/blobs/pinned/" + id: 2, "/data/topics/abc/1.log": 3} {
			text, err := datadir.ReadFile(restored, path)
			if kinds >= from && string(text) != "content" || kinds < from && !errors.Is(err, os.ErrNotExist) {
				t.Errorf("%d kinds: %s has %q, %v", kinds, path, text, err)
			}
		}
	}
}

package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/datadir"
)

// TestManifestMustReplay changes bytes of a manifest, and cuts it at many offsets. Pebble
// alone would ignore most of this. The store names the file and loses nothing.
func TestManifestMustReplay(t *testing.T) {
	d := newDamaged(t)
	s := openTest(t, d.disk, "e1") // this writes the log to a table, and an edit to the manifest
	want := s.Stats()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	about, err := pebble.Peek("/data/pebble", d.disk)
	if err != nil {
		t.Fatal(err)
	}
	whole, err := datadir.ReadUpTo(d.disk, about.ManifestFilename, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	ends := map[int]bool{}
	for r := newLogReader(record.NewReader, bytes.NewReader(whole), 0); ; {
		edit, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil {
			_, err = io.Copy(io.Discard, edit)
		}
		if err != nil {
			t.Fatal(err)
		}
		ends[int(r.Offset())] = true
	}
	if len(ends) < 2 {
		t.Fatalf("the manifest has %d edits, the test asks too little", len(ends))
	}
	try := func(what string, content []byte) {
		t.Helper()
		disk := vfs.NewMem()
		if ok, err := vfs.Clone(d.disk, disk, "/data", "/data"); err != nil || !ok {
			t.Fatal(ok, err)
		}
		overwrite(t, disk, about.ManifestFilename, content)
		var log bytes.Buffer
		s, err := openLogged(disk, &log)
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		got := s.Stats()
		if !s.Damage().Repaired || got.Digest != want.Digest || got.Commits != want.Commits || got.Regressed {
			t.Errorf("%s: repaired %t, %+v, want %+v", what, s.Damage().Repaired, got, want)
		}
		if !strings.Contains(log.String(), about.ManifestFilename) {
			t.Errorf("%s: the file is not named", what)
		}
		if err := s.Close(); err != nil {
			t.Errorf("%s: close: %v", what, err)
		}
	}
	stride := testsize.Pick(t, 100, 5)
	for at := range whole {
		if at%stride == 0 {
			changed := bytes.Clone(whole)
			changed[at] ^= 0x10
			try(fmt.Sprintf("byte %d of %d", at, len(whole)), changed)
		}
		if at%(5*stride) == 0 || ends[at] {
			try(fmt.Sprintf("cut at %d of %d", at, len(whole)), whole[:at])
		}
	}
	t.Logf("a manifest of %d bytes and %d edits", len(whole), len(ends))
}

func overwrite(t *testing.T, fs vfs.FS, path string, content []byte) {
	t.Helper()
	f, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err == nil {
		_, err = f.Write(content)
		err = errors.Join(err, f.Sync(), f.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// newLogReader calls open with the type of log numbers, which Pebble does not export.
func newLogReader[N ~uint64](open func(io.Reader, N) *record.Reader, r io.Reader, number uint64) *record.Reader {
	return open(r, N(number))
}

package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/archive"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/windowsfs"
)

func backup(t testing.TB, s *Store) []byte {
	t.Helper()
	var file bytes.Buffer
	if err := s.Backup(t.Context(), &file); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func restore(t testing.TB, file []byte, asNew bool) (*vfs.MemFS, Backup) {
	t.Helper()
	fs := vfs.NewMem()
	about, err := Restore(t.Context(), Config{Dir: "/data", FS: windowsfs.Wrap(fs)}, bytes.NewReader(file), asNew)
	if err != nil {
		t.Fatal(err)
	}
	return fs, about
}

// TestBackupDuringSaves: a backup holds all saves that were acknowledged before it, and is a
// state that the store once had.
func TestBackupDuringSaves(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "e1")
	data := randomBytes(1, 3*MaxChunk/2)
	big := mustSave(t, s, upload(t, s, "big.bin", string(data)))[0]
	ctx, stop := context.WithCancel(t.Context())
	var savers sync.WaitGroup
	for saver := range 4 {
		savers.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				if _, err := s.Save(t.Context(), page(fmt.Sprintf("%d/%d.md", saver, i), strings.Repeat("text ", i%2000))); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for round := range testsize.Pick(t, 2, 5) {
		mustSave(t, s, page(fmt.Sprintf("before/%d.md", round), "x"))
		before := s.Stats()
		file := backup(t, s)
		fs, about := restore(t, file, false)
		if about.Node != s.Node() || about.Commits < before.Commits || about.Name != "e1" {
			t.Errorf("%+v, before it %+v", about, before)
		}
		var log bytes.Buffer
		r, err := openLogged(fs, &log)
		if err != nil {
			t.Fatal(err)
		}
		got := r.Stats()
		if got.Commits != about.Commits || got.Pages != about.Pages || got.Files != 1 || got.Incomplete != 0 || r.Node() != s.Node() || log.Len() > 0 {
			t.Errorf("restored %+v, want %+v; log: %s", got, about, log.String())
		}
		for id, at := range r.Vector() { // each log is the beginning of the original one
			if theirs, err := s.TipAt(LogPlace{id, at}); err != nil || theirs != mustTip(t, r, LogPlace{id, at}) {
				t.Errorf("log %s at %d: %v", id, at, err)
			}
		}
		if heads, err := r.Heads(fmt.Sprintf("before/%d.md", round)); err != nil || len(heads) != 1 {
			t.Errorf("a save before the backup is missing: %v", err)
		}
		if !bytes.Equal(readAll(t, r, big.Hash), data) {
			t.Error("the file has other bytes")
		}
		mustSave(t, r, page("after.md", "y"))
		if err := r.Close(); err != nil {
			t.Fatal(err)
		}
	}
	stop()
	savers.Wait()
}

func mustTip(t testing.TB, s *Store, at LogPlace) Hash {
	t.Helper()
	tip, err := s.TipAt(at)
	if err != nil {
		t.Fatal(err)
	}
	return tip
}

// TestDamagedBackup: a restore that fails leaves nothing, and does not touch other data.
func TestDamagedBackup(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "e1")
	mustSave(t, s, upload(t, s, "big.bin", string(randomBytes(1, 2*MaxChunk))), page("A.md", "one"))
	file := backup(t, s)
	stride := len(file) / testsize.Pick(t, 4, 20)
	for at := 1; at < len(file); at += stride {
		changed := bytes.Clone(file)
		changed[at] ^= 1
		for what, bad := range map[string][]byte{"cut": file[:at], "changed": changed} {
			fs := vfs.NewMem()
			if _, err := Restore(t.Context(), Config{Dir: "/data", FS: windowsfs.Wrap(fs)}, bytes.NewReader(bad), false); !errors.Is(err, archive.ErrDamaged) {
				t.Errorf("%s at %d: %v", what, at, err)
			}
			if _, err := fs.Stat("/data"); !errors.Is(err, os.ErrNotExist) {
				names, _ := fs.List("/data")
				t.Errorf("%s at %d: left %v, %v", what, at, names, err)
			}
		}
	}
	fs := vfs.NewMem()
	other := openTest(t, fs, "e2")
	mustSave(t, other, page("B.md", "kept"))
	for range 2 { // while the node runs, and afterwards
		if _, err := Restore(t.Context(), Config{Dir: "/data", FS: windowsfs.Wrap(fs)}, bytes.NewReader(file), false); !errors.Is(err, ErrHasData) {
			t.Errorf("into a directory with data: %v", err)
		}
		other.Close()
	}
	if other = openTest(t, fs, "e2"); other.Stats().Pages != 1 {
		t.Error("the other node has lost its page")
	}
}

// TestInterruptedRestore: no node starts in a directory that is not complete, and the next
// restore takes it.
func TestInterruptedRestore(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "e1")
	mustSave(t, s, page("A.md", "one"))
	file := backup(t, s)
	fs := vfs.NewMem()
	cfg := Config{Dir: "/data", FS: fs, Clock: s.cfg.Clock, Logger: s.log}
	r := &restorer{cfg: cfg, dir: newDirectory(cfg), ctx: t.Context()}
	if err := r.begin(); err != nil {
		t.Fatal(err)
	}
	if _, err := readBackup(bytes.NewReader(file), r.take); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(r.db.Close(), r.lock.Close()); err != nil { // the process ends here
		t.Fatal(err)
	}
	if _, err := Open(Config{Dir: "/data", FS: windowsfs.Wrap(fs)}); !errors.Is(err, datadir.ErrUnfinished) {
		t.Errorf("open: %v", err)
	}
	if _, err := Restore(t.Context(), Config{Dir: "/data", FS: windowsfs.Wrap(fs)}, bytes.NewReader(file), false); err != nil {
		t.Fatal(err)
	}
	if again := openTest(t, fs, "e1"); again.Stats().Pages != 1 || again.Node() != s.Node() {
		t.Errorf("restored %+v", again.Stats())
	}
}

// TestRestoreAsNew: the copy has another key, and no state of the old node.
func TestRestoreAsNew(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "e1")
	c := mustSave(t, s, page("A.md", "one"))[0]
	if err := errors.Join(s.Admit(t.Context(), NodeID{7}, "e7"), s.PutState(State{"mesh/self", []byte("x")})); err != nil {
		t.Fatal(err)
	}
	fs, about := restore(t, backup(t, s), true)
	r := openTest(t, fs, "copy")
	kept, err := r.ReadState("")
	if about.Node != r.Node() || r.Node() == s.Node() || len(r.Members()) != 1 || len(kept) != 0 || err != nil || r.Stats().Digest != s.Stats().Digest {
		t.Errorf("%+v, members %v, state %v, %v", about, r.Members(), kept, err)
	}
	mustSave(t, r, page("A.md", "two", c.Hash))
	if err := r.Admit(t.Context(), s.Node(), "e1"); err != nil {
		t.Fatal(err)
	}
	if err := s.Admit(t.Context(), r.Node(), "copy"); err != nil {
		t.Fatal(err)
	}
	mustReceive(t, s, records(t, r, s.Vector()))
	mustReceive(t, r, records(t, s, r.Vector()))
	if r.Stats().Digest != s.Stats().Digest {
		t.Error("the copy and the original differ")
	}
}

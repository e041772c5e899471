package storage

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/archive"
	"github.com/erwik/erwik/storage/datadir"
)

func putFile(t *testing.T, fs vfs.FS, name string, content []byte) {
	t.Helper()
	if err := datadir.WriteFile(fs, "/data", name, content); err != nil {
		t.Fatal(err)
	}
}

func flippedKey(s *Store) []byte {
	content := datadir.KeyFile(s.Key())
	content[60] ^= 4
	return content
}

func TestEveryCheckMendsTheKey(t *testing.T) {
	checks := map[string]func(*Store) error{
		"doctor":  func(s *Store) error { s.MendKey(); return nil },
		"scrub":   func(s *Store) error { s.recovery.scrub.begin(&scrubPosition{}); return nil },
		"reading": func(s *Store) error { return NewReadBack(s).Run(t.Context()) },
		"stop":    (*Store).Close,
	}
	for name, check := range checks {
		for _, damage := range []string{"flipped", "missing"} {
			fs := vfs.NewMem()
			s := openTest(t, fs, "e1")
			putFile(t, fs, datadir.KeyName, flippedKey(s))
			if damage == "missing" {
				fs.Remove("/data/node.key")
			}
			if err := check(s); err != nil {
				t.Fatal(err)
			}
			if key, err := datadir.LoadKey(fs, "/data", false, nil); err != nil || !key.Equal(s.Key()) {
				t.Errorf("%s, %s: got %v or another key, want the node's key", name, damage, err)
			}
			if got, want := s.KeyCheck(), (KeyCheck{Mended: true}); got != want {
				t.Errorf("%s, %s: got %+v, want %+v", name, damage, got, want)
			}
		}
	}
}

func TestKeyOfAnotherNodeIsNotOverwritten(t *testing.T) {
	fs := vfs.NewMem()
	s := openTest(t, fs, "e1")
	other := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	putFile(t, fs, datadir.KeyName, datadir.KeyFile(other))
	const want = "the key of another node"
	if err := NewReadBack(s).Run(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("reading: got %v, want %q", err, want)
	}
	if key, err := datadir.LoadKey(fs, "/data", false, nil); err != nil || !key.Equal(other) {
		t.Errorf("got %v or a changed key, want the other node's key", err)
	}
}

func TestEmptiedDirectoryGetsNoKey(t *testing.T) {
	fs := vfs.NewMem()
	s := openTest(t, fs, "e1")
	fs.Remove("/data/node.key")
	fs.Remove("/data/format")
	s.MendKey()
	if _, err := fs.Stat("/data/node.key"); !errors.Is(err, os.ErrNotExist) || s.KeyCheck().Failure == nil {
		t.Errorf("got %v and %+v, want no file and a failure", err, s.KeyCheck())
	}
}

func TestBackupHasNoDamagedKeys(t *testing.T) {
	intact := strings.Repeat("A", 52) + "\n"
	for operatorKey, want := range map[string]string{intact: intact, "\x01" + intact: ""} {
		fs := vfs.NewMem()
		s := openTest(t, fs, "e1")
		putFile(t, fs, datadir.KeyName, flippedKey(s))
		putFile(t, fs, datadir.OperatorKeyName, []byte(operatorKey))
		restored, _ := restore(t, backup(t, s), false)
		if got := openTest(t, restored, "e1").Node(); got != s.Node() {
			t.Errorf("got node %s, want %s", got, s.Node())
		}
		if got, _ := datadir.ReadFile(restored, "/data/operator.key"); string(got) != want {
			t.Errorf("got operator key %q, want %q", got, want)
		}
	}
}

// TestBackupWithADamagedKeyIsRestoredAsNew: release 0.8.0 copies the file as it is.
func TestBackupWithADamagedKeyIsRestoredAsNew(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "e1")
	var file bytes.Buffer
	out, err := archive.NewWriter(&file, s.cfg.Clock())
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(out.Add(aboutEntry, []byte(`{"format":1}`)), out.Add(datadir.KeyName, flippedKey(s)), out.Close())
	if err != nil {
		t.Fatal(err)
	}
	_, err = Restore(t.Context(), Config{Dir: "/data", FS: vfs.NewMem()}, bytes.NewReader(file.Bytes()), false)
	if !errors.Is(err, errKeyInBackup) {
		t.Errorf("got %v, want %v", err, errKeyInBackup)
	}
	restore(t, file.Bytes(), true)
}

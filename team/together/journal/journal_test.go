package journal

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/team/together/changeset"
	"github.com/erwik/erwik/team/together/session"
)

// written returns a journal of the text "abc", typed key by key.
func written(t testing.TB) (path string, content []byte) {
	path = filepath.Join(t.TempDir(), "together", "id")
	log := session.Begin("id", coedit.Draft{Page: "P"})
	file, err := Write(path, Header{Term: 2, Snapshot: log.Snapshot(0)})
	if err != nil {
		t.Fatal(err)
	}
	log.Record = file.Append
	for i, key := range []string{"a", "b", "c"} {
		typeKey(t, log, uint64(i+1), key)
	}
	if content, err = os.ReadFile(path); err != nil {
		t.Fatal(err)
	}
	return path, content
}

func typeKey(t testing.TB, log *session.Log, seq uint64, key string) {
	change := session.Change{Tab: "t", Seq: seq, Version: log.Position().Version, Changes: changeset.Set{{From: log.Len(), To: log.Len(), Insert: key}}}
	if err := log.Submit(change, coedit.Writer{Name: "ann"}); err != nil {
		t.Fatal(err)
	}
}

func TestCrashAtEveryByte(t *testing.T) {
	path, content := written(t)
	for size := slices.Index(content, '\n') + 1; size <= len(content); size++ {
		if err := os.WriteFile(path, content[:size], 0o600); err != nil {
			t.Fatal(err)
		}
		want := "abc"[:strings.Count(string(content[:size]), "\n")-1]
		l, err := Load(path)
		if err != nil || l.Term != 2 || l.Log.Text() != want || (UnsavedPage(path) == "P") != (want != "") {
			t.Fatalf("%d bytes: %+v, %v", size, l, err)
		}
		if size%20 != 0 { // each append waits for the disk
			continue
		}
		l.Log.Record = l.File.Append
		typeKey(t, l.Log, 9, "z")
		if again, err := Load(path); err != nil || again.Log.Text() != want+"z" || again.Log.Position() != l.Log.Position() {
			t.Fatalf("%d bytes and a key: %+v, %v", size, again, err)
		}
	}
}

func TestFlippedBitGivesNoWrongText(t *testing.T) {
	_, content := written(t)
	for at := range len(content) - 1 { // without its last line break, an entry looks cut off
		damaged := slices.Clone(content)
		damaged[at] ^= 4
		l, _, err := parse(damaged)
		if !errors.Is(err, ErrDamaged) || l.Log != nil && !strings.HasPrefix("ab", l.Log.Text()) {
			t.Fatalf("byte %d: %+v, %v", at, l, err)
		}
	}
}

func TestFailedAppendRefusesTheChange(t *testing.T) {
	path, _ := written(t)
	l, err := Load(path)
	if err != nil || l.File.Remove() != nil {
		t.Fatal(err)
	}
	l.Log.Record = l.File.Append
	err = l.Log.Submit(session.Change{Tab: "t", Seq: 4, Version: 3, Changes: changeset.Set{{Insert: "x"}}}, coedit.Writer{Name: "ann"})
	if err == nil || l.Log.Text() != "abc" || l.Log.Seq("t") != 3 {
		t.Errorf("the text is %q after %v", l.Log.Text(), err)
	}
}

func FuzzJournal(f *testing.F) {
	_, content := written(f)
	f.Add(content)
	f.Fuzz(func(t *testing.T, content []byte) {
		if l, size, err := parse(content); size > int64(len(content)) || err == nil && l.Log == nil {
			t.Errorf("%+v, %d bytes, %v", l, size, err)
		}
	})
}

package cluster

import (
	"bytes"
	"context"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage"
)

func openStore(t testing.TB, name string) *storage.Store {
	t.Helper()
	s, err := storage.Open(storage.Config{Dir: "/data", FS: vfs.NewMem(), Name: name})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func save(t testing.TB, s *storage.Store, path, text string, parents ...storage.Hash) *storage.Commit {
	t.Helper()
	made, err := s.Save(context.Background(), storage.Draft{Kind: storage.KindPage, Path: path, Content: []byte(text), Parents: parents, Author: storage.Ident{Name: "Ann"}})
	if err != nil {
		t.Fatal(err)
	}
	return made[0]
}

// history returns a store with a page whose many revisions differ in one line.
func history(t testing.TB, revisions int) (*storage.Store, []storage.Record) {
	t.Helper()
	s := openStore(t, "source")
	body := bytes.Repeat([]byte("a line that stays as it is\n"), 100)
	var last []storage.Hash
	for i := range revisions {
		c := save(t, s, "A.md", fmt.Sprintf("%srevision %d\n%s", body, i, body), last...)
		last = []storage.Hash{c.Hash}
	}
	var all []storage.Record
	if err := s.Range([]storage.Span{{Log: save(t, s, "B.md", "b").Log}}, func(r storage.Record) bool { all = append(all, r); return true }); err != nil {
		t.Fatal(err)
	}
	return s, all
}

func FuzzToken(f *testing.F) {
	f.Add("erw1.abc.def")
	f.Add("a shared secret of some length")
	f.Fuzz(func(t *testing.T, text string) {
		token, err := ParseToken(text)
		if err != nil || token.Node.IsZero() {
			return
		}
		if again, err := ParseToken(token.String()); err != nil || again != token {
			t.Errorf("%q reads as %v and then as %v, %v", text, token, again, err)
		}
	})
}

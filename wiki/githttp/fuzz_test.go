package githttp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// FuzzRequest sends any body to fetch and push, in both versions of the protocol. The server must answer,
// and must not take a push.
//
//suite:decoders
func FuzzRequest(f *testing.F) {
	db, err := table.Open("git", vfs.NewMem(), nil)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { db.Close() })
	repo, err := gitrepo.Open(db, nil)
	if err != nil {
		f.Fatal(err)
	}
	c := repo.Begin(nil)
	tree, _, err := c.ChangeFiles(gitrepo.EmptyTree, []gitrepo.File{{Path: "a.md", Blob: c.Put(gitrepo.Blob, []byte("x\n"))}})
	if err != nil {
		f.Fatal(err)
	}
	first := c.Put(gitrepo.Commit, fmt.Appendf(nil, "tree %s\ncommitter a <> 1 +0000\n\nx\n", tree))
	tip := c.Put(gitrepo.Commit, fmt.Appendf(nil, "tree %s\nparent %s\ncommitter a <> 2 +0000\n\nx\n", tree, first))
	if err := errors.Join(c.Add(tip), c.Commit()); err != nil {
		f.Fatal(err)
	}
	h := &Handler{Config{
		Repo: func() (*gitrepo.Repo, error) { return repo, nil }, Refresh: func(context.Context) error { return nil },
		Enter: func(*http.Request) (func(), error) { return func() {}, nil },
	}}
	pkt := func(lines ...string) string {
		var b strings.Builder
		for _, l := range lines {
			if len(l) > 4 {
				l = fmt.Sprintf("%04x%s", len(l)+5, l+"\n")
			}
			b.WriteString(l)
		}
		return b.String()
	}
	want := "want " + tip.String()
	f.Add(true, false, pkt("command=ls-refs", "0001", "peel", "symrefs", "ref-prefix refs/heads/", "0000"))
	f.Add(true, false, pkt("command=fetch", "0001", "thin-pack", "ofs-delta", want, "have "+first.String(), "done", "0000"))
	f.Add(true, false, pkt("command=fetch", "0001", "deepen 1", want, "shallow "+first.String(), "deepen-relative", "0000"))
	f.Add(false, false, pkt(want+" multi_ack_detailed no-done side-band-64k thin-pack ofs-delta", "deepen 2", "0000", "have "+first.String(), "0000", "done"))
	f.Add(false, true, pkt(tip.String()+" "+first.String()+" refs/heads/main\x00report-status side-band-64k atomic", "0000")+"PACK")
	f.Fuzz(func(t *testing.T, v2, push bool, body string) {
		r := httptest.NewRequest("POST", "/wiki.git/x", strings.NewReader(body))
		if v2 {
			r.Header.Set("Git-Protocol", "version=2")
		}
		w := httptest.NewRecorder()
		if push {
			h.Receive(w, r, func(context.Context, format.Hash, io.Reader, func(string)) error { return errors.New("refused") })
		} else {
			h.Fetch(w, r)
		}
		if strings.Contains(w.Body.String(), "ok refs/heads/main") {
			t.Error("the push was taken")
		}
	})
}

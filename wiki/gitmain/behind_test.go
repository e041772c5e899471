package gitmain

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// saveMany saves a number of pages at once, as an import does.
func (w *wiki) saveMany(n int) {
	w.t.Helper()
	drafts := make([]storage.Draft, n)
	for i := range drafts {
		drafts[i] = storage.Draft{
			Kind: storage.KindPage, Path: fmt.Sprint("P", i, ".md"), Content: []byte("x\n"), Author: storage.Ident{Name: "Ann"},
		}
	}
	for part := range slices.Chunk(drafts, 4000) {
		if _, err := w.store.Save(w.t.Context(), part...); err != nil {
			w.t.Fatal(err)
		}
	}
}

func TestCloneWithoutMajorityWarns(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "hello\n")
	if out := w.git("", "clone", "-q", w.url, "current"); out != "" {
		t.Errorf("a current clone: %s", out)
	}
	w.quorum.setDown(errors.New("no majority"))
	w.saveMany(maxEdits + 1)

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := w.main.awaitCatchUp(ended); !errors.Is(err, errBacklog) {
		t.Errorf("at the end of the wait: %v", err)
	}
	for _, version := range []string{"0", "2"} {
		out := w.git("", "-c", "protocol.version="+version, "clone", "-q", w.url, version)
		if !strings.Contains(out, "main is about 2001 changes behind") || w.read(version, "Home.md") != "hello\n" {
			t.Errorf("protocol %s: %q", version, out)
		}
	}
}

func TestCopyingNodeServesNoEmptyMain(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	cfg := w.main.cfg
	cfg.Dir = filepath.Join(t.TempDir(), "git")
	cfg.Quorum = &single{store: w.store, asked: map[storage.Hash]bool{}, down: errors.New("no leader yet")}
	cfg.Copying = func() *api.Copy { return &api.Copy{Missing: 500} }
	copying, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer copying.Close()
	if err := copying.Refresh(t.Context()); !errors.Is(err, errBacklog) {
		t.Errorf("a fetch: %v", err)
	}
	if got := copying.Warning(); !strings.Contains(got, "about 500 changes") {
		t.Errorf("the warning is %q", got)
	}
}

// Without a leader, main stands still. A client that has its tip asks for no pack, which could carry a warning.
func TestFetchSaysThatMainLacksASave(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Plan", "Monday\n")
	clone := w.clone("a")
	if out := w.git(clone, "pull"); strings.Contains(out, "warning") {
		t.Errorf("a pull of a current main prints %q, want no warning", out)
	}
	w.quorum.setDown(errors.New("no leader"))
	w.save("Plan", "Friday\n")
	const want = "main lacks 1 change that this node has saved"
	if out := w.git(clone, "pull"); !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
		t.Errorf("a pull prints %q, want %q", out, want)
	}
	if branches := w.git(clone, "branch", "--all"); strings.Contains(branches, "warning") {
		t.Errorf("the clone has the branches %q, want only main", branches)
	}
}

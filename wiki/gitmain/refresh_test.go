package gitmain

import (
	"errors"
	"fmt"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// A restored node has all decisions and no repository. Even without a quorum, and while a copy holds main back,
// a fetch must not get the commit of the first decision.
func TestFetchWaitsForTheBacklog(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	for i := range 5 {
		w.save(fmt.Sprint("P", i), "text\n")
		if err := w.main.Refresh(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	cfg := w.main.cfg
	quorum := &single{store: w.store, asked: map[storage.Hash]bool{}, id: w.quorum.id, down: errors.New("no majority")}
	cfg.Dir, cfg.Quorum = t.TempDir(), quorum
	cfg.Copying = func() *api.Copy { return &api.Copy{Missing: 1000} }
	want := w.main.Decisions()
	restored, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer restored.Close()
	timing.Until(t, "the first decision", func() bool { return restored.Decisions() > 0 })
	if err := restored.Refresh(t.Context()); err != nil || want < 2 || restored.Decisions() < want {
		t.Errorf("a fetch goes on after %d of %d decisions: %v", restored.Decisions(), want, err)
	}
}

package gitmain

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// lostPush lets a push from another site arrive whose node has given up by then.
func (w *wiki) lostPush(tip byte) {
	w.far.Store(true)
	upload, err := w.store.Upload(w.t.Context(), strings.NewReader("a pack"), storage.MaxFile)
	w.must(err)
	_, err = w.store.Save(w.t.Context(), storage.Draft{
		Kind: storage.KindPush, Path: format.PushPath(storage.Hash{tip}), Content: upload.Manifest().Encode(),
		Author: storage.Ident{Name: "git"}, Message: "git push\n",
	})
	w.must(err)
	w.must(upload.Release())
}

func TestFarPushGetsATurn(t *testing.T) {
	t.Parallel()
	var passed atomic.Int64
	w := newWikiAt(t, func() time.Time { return stopped().Add(time.Duration(passed.Load())) })
	w.save("Home", "hello\n")
	a := w.clone("a")
	w.lostPush(1)
	w.save("Other", "saved meanwhile\n")
	passed.Add(int64(2 * decideEvery))
	w.git("", "clone", "-q", w.url, "b") // it asks for a decision, and waits a moment
	if w.read("b", "Other.md") != "" || w.text("Other") == "" {
		t.Fatal("want the save in the wiki, and not yet on main")
	}
	w.write(a, "New.md", "pushed\n")
	if out, ok := w.push(a, "Add a page"); !ok {
		t.Fatal(out)
	}
	w.awaitMain("Other", "saved meanwhile\n")

	w.lostPush(2) // and nobody pushes again
	before := w.main.Decisions()
	w.save("Later", "saved\n")
	passed.Add(int64(againTime))
	timing.Until(t, "main goes on", func() bool { return w.main.Decisions() > before })
}

func TestTurnIsBounded(t *testing.T) {
	var turn turn
	for passed := time.Duration(0); passed < 2*maxTurn; passed += time.Minute {
		now := stopped().Add(passed)
		turn.extend(now, slowAgainTime)
		if got := turn.holds(now); got != (passed < maxTurn) {
			t.Errorf("after pushes for %v, the turn holds: %v", passed, got)
		}
	}
}

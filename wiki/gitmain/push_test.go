package gitmain

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// TestPushToStalledLeader: a leader that makes no decisions can't keep a push waiting silently, or forever.
func TestPushToStalledLeader(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, hurried())
	a := w.clone("a")
	w.quorum.failNext(math.MaxInt)
	w.save("Home", "hello\n")
	w.write(a, "New.md", "new\n")
	if out, ok := w.push(a, "new"); ok || !strings.Contains(out, "Waiting for the leader") || !strings.Contains(out, "gave up waiting") {
		t.Errorf("push: %s", out)
	}
	timing.Until(t, "the stall is known", func() bool { return w.main.Stalled() > time.Minute })
	w.quorum.failNext(0)
	timing.Until(t, "the stall ends", func() bool { return w.main.Stalled() == 0 })
}

// TestPushToUnconvertedPage: early versions stored byte order marks and CR LF, and clones have them.
func TestPushToUnconvertedPage(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"\ufeffone\n", "one\r\n"} {
		w := newWiki(t)
		_, err := w.store.Save(t.Context(), storage.Draft{Kind: storage.KindPage, Path: "Old.md", Content: []byte(text), Author: storage.Ident{Name: "Ann"}})
		w.must(err)
		w.awaitMain("Old", text)
		a := w.clone("a")
		w.write(a, "Old.md", strings.Replace(text, "one", "two", 1))
		w.mustPush(a)
		w.awaitMain("Old", "two\n")
	}
}

// TestPushWarnsOfItsMerge: a save that main lacks so far defines the same footnote as the push.
func TestPushWarnsOfItsMerge(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, stopped)
	w.save("P", "Well.\n\nBridge.\n")
	a := w.clone("a")
	w.write(a, "P.md", "Well.\n\nBridge.[^1]\n\n[^1]: Road office\n")
	w.save("P", "Well.[^1]\n\nBridge.\n\n[^1]: Water test\n")
	if out, ok := w.push(a, "cite"); !ok || !strings.Contains(out, "check the merge of P: both edits define the footnote") {
		t.Errorf("push: %s", out)
	}
}

package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// TestReadThrough: a node that still copies a long log can read its last page from a
// neighbor. A complete node asks no neighbor.
func TestReadThrough(t *testing.T) {
	t.Parallel()
	wires := newShaped(0)
	a := startWith(t, "a", func(c *Config) { c.Dial = wires.dial("a") })
	bigLog(t, a.cfg.Store, 8192)
	last := save(t, a.cfg.Store, "Newest.md", "as it is now\n")
	wires.rate = 200 << 10
	b := startWith(t, "b", func(c *Config) { c.Join, c.Dial = []string{a.address()}, wires.dial("b") })
	timing.Eventually(t, "the page is read through a", func() error {
		heads, records, from, err := b.ReadThrough(t.Context(), "Newest.md")
		if err != nil {
			return err
		}
		if heads != 1 || len(records) != 1 || records[0].Hash != last.Hash || string(records[0].Content) != "as it is now\n" || from != "a" {
			t.Fatalf("%d heads from %q: %+v", heads, from, records)
		}
		return nil
	})
	if held, err := b.cfg.Store.Heads("Newest.md"); err != nil || len(held) != 0 {
		t.Fatalf("b has the page already (%v): the test shows nothing", err)
	}
	if _, _, err := a.askHeads(t.Context(), b.self, "Newest.md"); err == nil || !strings.Contains(err.Error(), "copying, too") {
		t.Errorf("a copying node lends a page: %v", err)
	}
	if heads, _, _, _ := b.ReadThrough(t.Context(), "Nowhere.md"); heads != 0 {
		t.Errorf("%d heads of a page that is nowhere", heads)
	}
	wires.mu.Lock()
	wires.rate = 0
	wires.mu.Unlock()
	timing.Eventually(t, "b has all", func() error { return sameDigest(a, b) })
	timing.Eventually(t, "b knows that it has all", func() error {
		if _, _, _, err := b.ReadThrough(t.Context(), "Newest.md"); !errors.Is(err, ErrWhole) {
			return fmt.Errorf("asked a neighbor: %v", err)
		}
		return nil
	})
}

// TestForeignHeadsAreChecked: the heads from a neighbor need a valid signature, and the
// right page.
func TestForeignHeadsAreChecked(t *testing.T) {
	a := start(t, "a")
	made := save(t, a.cfg.Store, "Page.md", "signed\n")
	r, err := a.cfg.Store.Record(made.Hash)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Check(); err != nil {
		t.Fatal(err)
	}
	bent := storage.Record{Commit: new(*r.Commit), Content: []byte("forged\n")}
	if err := bent.Check(); err == nil {
		t.Error("another text passes")
	}
	bent = storage.Record{Commit: new(*r.Commit), Content: r.Content}
	bent.Signature[3] ^= 1
	if err := bent.Check(); err == nil {
		t.Error("another signature passes")
	}
}

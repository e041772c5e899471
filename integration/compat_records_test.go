//go:build compat

package integration

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// withNotes opens the records of a stopped node.
func (n *node) withNotes(use func(*storage.Store, *record.Table[string]) error) {
	n.t.Helper()
	store, err := storage.Open(storage.Config{Dir: n.dir, Name: n.name})
	if err != nil {
		n.t.Fatal(err)
	}
	notes := record.Open[string](store, "note")
	if err := errors.Join(use(store, notes), notes.Close(), store.Close()); err != nil {
		n.t.Fatalf("%s: %v", n.name, err)
	}
}

// checkRecords: a node of the old release relays a record without showing it, and has it after its upgrade.
func checkRecords(t *testing.T, old release) {
	w := newNetwork(t, "a", "b", "c")
	a := w.node("a").start().awaitReady()
	b := w.node("b", "--join", w.ip("a")+":8000").restartAs(old.binary)
	a.awaitNodes(2)
	a.stop()
	a.withNotes(func(store *storage.Store, notes *record.Table[string]) error {
		if err := notes.Put(t.Context(), "canary key", "canary value"); err != nil {
			return err
		}
		// This page follows the record in one log, so equal digests prove that both have arrived.
		_, err := store.Save(t.Context(), storage.Draft{Kind: storage.KindPage, Path: "After.md", Content: []byte("x"), Author: storage.Ident{Name: "a"}})
		return err
	})
	awaitEqual(t, a.restartAs(""), b)
	if out, _ := a.here(erwik, "doctor"); !strings.Contains(out, "hold it back: b\n") {
		t.Errorf("doctor does not name the old node:\n%s", out)
	}
	for _, n := range []*node{a, b} {
		for _, path := range []string{"/-/api/v1/recent", "/-/api/v1/pages", "/-/api/v1/files", "/-/recent.atom", "/-/api/v1/doctor"} {
			if _, body, err := n.do("GET", path, nil, nil); err != nil || regexp.MustCompile(`canary|records/|hostile`).Match(body) {
				t.Errorf("%s%s: %v: %s", n.name, path, err, body)
			}
		}
	}
	a.restartAs(old.binary).stop() // a rollback keeps it, too
	c := w.node("c", "--join", w.ip("b")+":8000").start().awaitReady()
	awaitEqual(t, b, c)
	awaitEqual(t, b.restartAs(""), c)
	for _, n := range []*node{a, b, c} {
		n.stop()
		n.withNotes(func(_ *storage.Store, notes *record.Table[string]) error {
			r, err := notes.Get("canary key")
			if r.Value != "canary value" {
				t.Errorf("%s has %+v", n.name, r)
			}
			return err
		})
	}
}

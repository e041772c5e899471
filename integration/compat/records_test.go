//go:build compat

package compat

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// withNotes opens the records of a stopped node.
func withNotes(n *harness.Node, use func(*storage.Store, *record.Table[string]) error) {
	n.T.Helper()
	store, err := storage.Open(storage.Config{Dir: n.Dir, Name: n.Name})
	if err != nil {
		n.T.Fatal(err)
	}
	notes := record.Open[string](store, "note")
	if err := errors.Join(use(store, notes), notes.Close(), store.Close()); err != nil {
		n.T.Fatalf("%s: %v", n.Name, err)
	}
}

// checkRecords: a node of the old release relays a record without showing it, and has it after its upgrade.
func checkRecords(t *testing.T, old release) {
	w := harness.NewNetwork(t, "a", "b", "c")
	a := w.Node("a").Start().AwaitReady()
	b := restartAs(w.Node("b", "--join", w.IP("a")+":8000"), old.binary)
	a.AwaitNodes(2)
	a.Stop()
	withNotes(a, func(store *storage.Store, notes *record.Table[string]) error {
		if err := notes.Put(t.Context(), "canary key", "canary value"); err != nil {
			return err
		}
		// This page follows the record in one log, so equal digests prove that both have arrived.
		_, err := store.Save(t.Context(), storage.Draft{Kind: storage.KindPage, Path: "After.md", Content: []byte("x"), Author: storage.Ident{Name: "a"}})
		return err
	})
	harness.AwaitEqual(t, restartAs(a, ""), b)
	if out, _ := a.Exec(harness.Binary(), "doctor"); !strings.Contains(out, "hold it back: b\n") {
		t.Errorf("doctor does not name the old node:\n%s", out)
	}
	for _, n := range []*harness.Node{a, b} {
		for _, path := range []string{"/-/api/v1/recent", "/-/api/v1/pages", "/-/api/v1/files", "/-/recent.atom", "/-/api/v1/doctor"} {
			if _, body, err := n.Do("GET", path, nil, nil); err != nil || regexp.MustCompile(`canary|records/|hostile`).Match(body) {
				t.Errorf("%s%s: %v: %s", n.Name, path, err, body)
			}
		}
	}
	restartAs(a, old.binary).Stop() // a rollback keeps it, too
	c := w.Node("c", "--join", w.IP("b")+":8000").Start().AwaitReady()
	harness.AwaitEqual(t, b, c)
	harness.AwaitEqual(t, restartAs(b, ""), c)
	for _, n := range []*harness.Node{a, b, c} {
		n.Stop()
		withNotes(n, func(_ *storage.Store, notes *record.Table[string]) error {
			r, err := notes.Get("canary key")
			if r.Value != "canary value" {
				t.Errorf("%s has %+v", n.Name, r)
			}
			return err
		})
	}
}

//go:build network || compat

package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// storedEdits is edits.json: what a release showed whose commits had no marks, so that only their summaries tell
// renames and undos from edits. Beside it lies the data directory e1. recordEdits makes both.
//
// Hana has moved the closed page HR/Layoffs to Plan. A vandal has moved that to Junk, and Root has undone it.
type storedEdits struct {
	Root, Hana, Rita string // tokens; Rita may not read HR
	Since            string // the time from which on the vandal's edits are undone
	Shown            map[string][]storedRevision
	Audit            []storedAuditEntry
	Main             string // tip of the git branch
}

type storedAuditEntry struct{ Time, Actor, Node, Action string }

var editLists = []string{"recent", "history/Plan", "history/Plan?follow=1", "history/Index"}

// shownAt returns the lists of edits, by their reader and address.
func (s storedEdits) shownAt(n *harness.Node) (map[string][]storedRevision, error) {
	shown := map[string][]storedRevision{}
	for reader, token := range map[string]string{"hana": s.Hana, "rita": s.Rita} {
		for _, path := range editLists {
			var list struct{ Items []storedRevision }
			if err := n.GetAs(token, path, &list); err != nil {
				return nil, err
			}
			shown[reader+" "+path] = list.Items
		}
	}
	return shown, nil
}

func (s storedEdits) auditAt(n *harness.Node) ([]storedAuditEntry, error) {
	var audit struct{ Items []storedAuditEntry }
	err := n.GetAs(s.Root, "access/audit", &audit)
	return audit.Items, err
}

// checkEdits: the node and a new member show each reader what the release did, and have its main.
func checkEdits(t *testing.T, dir string) {
	var want storedEdits
	readNotes(t, dir, "edits.json", &want)
	w := storedNetwork(t)
	e1 := storedNode(w, dir, "e1").Start().AwaitReady()
	want.check(e1)
	e2 := joinThrough(w, e1, storedNode(w, t.TempDir(), "e2"))
	harness.AwaitEqual(t, e1, e2)
	want.check(e2)

	e1.AsOperator("access", "rm", "HR")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Plan": "a plan\n"}, e1, e2)
	tip, err := e2.Tip()
	harness.NoError(t, err, harness.Same(tip, want.Main))
	wantNoAlarms(t, e1, e2)
}

func (s storedEdits) check(n *harness.Node) {
	t := n.T
	timing.Eventually(t, n.Name+" shows what the release did", func() error {
		shown, shownErr := s.shownAt(n)
		audit, auditErr := s.auditAt(n)
		return errors.Join(shownErr, auditErr, harness.Same(shown, s.Shown), harness.Same(audit, s.Audit))
	})
	harness.WantText(t, n.Send(s.Hana, "GET", "history/Plan", ""), "moved from HR/Layoffs to Plan", "undid the edits of vandal since "+s.Since)
	harness.WantText(t, n.Send(s.Root, "GET", "access/audit", ""), "added the editor vandal")
	for _, path := range editLists {
		if shown := n.Send(s.Rita, "GET", path, ""); strings.Contains(shown, "Layoffs") {
			t.Errorf("%s at %s has the hidden name: %s", path, n.Name, shown)
		}
	}

	// The old undo counts, so a second one finds nothing to do.
	var undone struct {
		Items []struct{ Path, Outcome string }
	}
	response := n.Send(s.Root, "POST", "undo", fmt.Sprintf(`{"by": "vandal", "since": %q, "dry_run": true}`, s.Since))
	harness.NoError(t, json.Unmarshal([]byte(response), &undone))
	harness.NoError(t, harness.Same(fmt.Sprint(undone.Items), "[{Index unchanged} {Junk unchanged} {Plan unchanged}]"))
}

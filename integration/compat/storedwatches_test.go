//go:build network || compat

package compat

import (
	"errors"
	"slices"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// storedWatches is watches.json. Beside it lies the data directory e1, whose watches and comments know their pages only
// by name, and whose read marks are one list. recordWatches makes both.
//
// Hana watches the closed folder HR, and the pages Offer and Rota. She has commented on Offer, which Rita has then
// renamed to Order. Of Rita's two comments on Rota, she has read one. She has also imported Bonus in Root's name.
// Rita has commented on Draft, renamed it to Final, and begun another Draft.
type storedWatches struct{ Root, Hana, Rita string } // tokens

type inboxItem struct {
	Type, ID, Text string
	Read           bool
}

// commentsInInbox returns those in Hana's inbox, by their text.
func (s storedWatches) commentsInInbox(n *harness.Node) (map[string]inboxItem, error) {
	var inbox struct{ Items []inboxItem }
	err := n.GetAs(s.Hana, "inbox", &inbox)
	comments := map[string]inboxItem{}
	for _, item := range inbox.Items {
		if item.Type == "comment.added" {
			comments[item.Text] = item
		}
	}
	return comments, err
}

// checkWatches: the old records hold at their node and at a new member, and follow renames, old and new.
func checkWatches(t *testing.T, dir string) {
	var s storedWatches
	readNotes(t, dir, "watches.json", &s)
	w := storedNetwork(t)
	e1 := storedNode(w, dir, "e1").Start().AwaitReady()
	s.check(e1, "HR", "Rota")

	e1.Send(s.Hana, "POST", "move", `{"from": "HR/", "to": "People"}`)
	e1.Send(s.Rita, "POST", "move", `{"from": "Rota", "to": "Shifts"}`)
	e2 := joinThrough(w, e1, storedNode(w, t.TempDir(), "e2"))
	harness.AwaitEqual(t, e1, e2)
	s.check(e1, "People", "Shifts")
	s.check(e2, "People", "Shifts")
}

// check takes the present names of the folder HR and of the page Rota.
func (s storedWatches) check(n *harness.Node, folder, rota string) {
	n.AwaitStatus(200, "/"+folder+"/Pay", s.Hana)
	n.AwaitStatus(404, "/"+folder+"/Pay", s.Rita)
	awaitText(n, s.Rita, "comments/Order", "Approved")
	awaitText(n, s.Rita, "comments/"+rota, "Unseen")
	awaitText(n, s.Rita, "comments/Final", "Ready")
	awaitText(n, s.Rita, "comments/Draft", `"items":[]`)
	awaitText(n, s.Rita, "history/Bonus", `"author":"root"`)
	awaitText(n, s.Root, "access/audit", "added the editor hana")
	timing.Eventually(n.T, n.Name+" has the watches", func() error {
		var watches struct{ Items []string }
		err := n.GetAs(s.Hana, "watches", &watches)
		want := []string{folder, "Order", rota}
		slices.Sort(want)
		return errors.Join(err, harness.Same(watches.Items, want))
	})
	timing.Eventually(n.T, n.Name+" has the read marks", func() error {
		comments, err := s.commentsInInbox(n)
		isRead := map[string]bool{}
		for text, item := range comments {
			isRead[text] = item.Read
		}
		return errors.Join(err, harness.Same(isRead, map[string]bool{"Seen": true, "Unseen": false}))
	})
}

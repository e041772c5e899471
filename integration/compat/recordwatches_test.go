//go:build compat

package compat

import (
	"errors"
	"fmt"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

//suite:long
func TestCompatFreshWatches(t *testing.T) {
	t.Parallel()
	dir := recordWatches(t, buildRelease(t, thirdRelease))
	keepStored(t, dir, thirdRelease+"-watches")
	checkWatches(t, dir)
}

// recordWatches lets a release write what checkWatches opens.
func recordWatches(t *testing.T, r release) (dir string) {
	dir = t.TempDir()
	n := restartAs(storedNode(storedNetwork(t), dir, "e1"), r.binary)
	n.MustPut("HR/Pay", "salaries\n")
	n.MustPut("Offer", "ten pumps\n")
	n.MustPut("Rota", "Monday\n")
	var notes storedWatches
	notes.Root = addUser(n, "root", "admin")
	notes.Hana = addUser(n, "hana", "editor")
	notes.Rita = addUser(n, "rita", "editor")
	n.AwaitOperator("access", "set", "HR", "--read", "hana", "--write", "hana", "--yes")

	for _, name := range []string{"HR", "Offer", "Rota"} {
		n.Send(notes.Hana, "PUT", "watches?page="+name, "")
	}
	n.Send(notes.Hana, "POST", "comments/Offer", `{"text": "Approved"}`)
	n.Send(notes.Rita, "POST", "comments/Rota", `{"text": "Seen"}`)
	n.Send(notes.Rita, "POST", "comments/Rota", `{"text": "Unseen"}`)
	var seen string
	timing.Eventually(t, "the inbox has the comment", func() error {
		inbox, err := notes.commentsInInbox(n)
		seen = inbox["Seen"].ID
		return errors.Join(err, harness.Same(len(inbox), 2))
	})
	n.Send(notes.Hana, "POST", "inbox", fmt.Sprintf(`{"ids": [%q]}`, seen))

	n.Send(notes.Hana, "POST", "import/items", `{"source": "x", "items": [{"path": "Bonus", "text": "5", "author": "root"}]}`)
	n.Send(notes.Rita, "POST", "move", `{"from": "Offer", "to": "Order"}`)

	n.Send(notes.Rita, "PUT", "pages/Draft", `{"text": "a draft"}`)
	n.Send(notes.Rita, "POST", "comments/Draft", `{"text": "Ready"}`)
	n.Send(notes.Rita, "POST", "move", `{"from": "Draft", "to": "Final"}`)
	n.Send(notes.Rita, "PUT", "pages/Draft", `{"text": "another draft"}`)
	writeNotes(t, dir, "watches.json", notes)
	n.Stop()
	return dir
}

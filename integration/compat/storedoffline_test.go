//go:build network || compat

package compat

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// storedOffline is offline.json, with the tokens of an ordinary user and of an external one.
type storedOffline struct{ Colleague, Contractor string }

// checkOfflineSaves opens a mesh that has moved on while one of its nodes was away with an older release.
// recordOfflineSaves makes the folder:
//
//	e2        the old node, with saves that no other has
//	stick     its delivery of those saves, for e1
//	early/e1  the other node when the two parted, with the old release
//	e1        the same after it has been upgraded, has forgotten e2, and has got an external user and an edit of Rota
func checkOfflineSaves(t *testing.T, dir string) {
	var s storedOffline
	readNotes(t, dir, "offline.json", &s)
	for name, check := range map[string]func(*testing.T, string){
		"return":                s.checkReturn,
		"old stick":             s.checkOldStick,
		"stick at a newer mesh": s.checkStickAtNewerMesh,
		"rewritten stick":       s.checkRewrittenStick,
	} {
		t.Run(name, func(t *testing.T) {
			own := filepath.Join(t.TempDir(), "sample")
			harness.NoError(t, harness.CopyData(own, dir))
			check(t, own)
		})
	}
}

// checkReturn: the old node returns with the binary under test. It brings its saves, and obeys the newer feature.
func (s storedOffline) checkReturn(t *testing.T, dir string) {
	w := storedNetwork(t)
	e1 := storedNode(w, dir, "e1").Start().AwaitReady()
	e1.AwaitStatus(404, "/Trip.md", s.Colleague)
	e2 := storedNode(w, dir, "e2").Start().AwaitReady()
	harness.AwaitEqual(t, e1, e2)
	for _, n := range []*harness.Node{e1, e2} {
		n.AwaitNodes(2)
		s.awaitSaves(n, "Dora")
		s.awaitContractor(n)
	}
	wantNoAlarms(t, e1, e2)
}

// checkOldStick: the old stick brings the saves to a node that runs the binary under test, and uses no newer feature.
func (s storedOffline) checkOldStick(t *testing.T, dir string) {
	e1 := storedNode(storedNetwork(t), filepath.Join(dir, "early"), "e1").Start().AwaitReady()
	e1.AwaitStatus(404, "/Trip.md", s.Colleague)
	carryFromOutdated(e1, filepath.Join(dir, "stick"), "e2")
	s.awaitSaves(e1, "Ann")
}

// checkStickAtNewerMesh: it also brings them to a node that uses what the old release would misread. That node has
// forgotten the writer since, so nothing is due to go back.
func (s storedOffline) checkStickAtNewerMesh(t *testing.T, dir string) {
	e1 := storedNode(storedNetwork(t), dir, "e1").Start().AwaitReady()
	e1.AwaitStatus(404, "/Trip.md", s.Colleague)
	e1.AsOperator("carry", filepath.Join(dir, "stick"))
	s.awaitSaves(e1, "Dora")
}

// checkRewrittenStick: once the old node is upgraded, the same stick takes its saves to the node with the newer
// feature, and brings that feature back. Each node has a network of its own.
func (s storedOffline) checkRewrittenStick(t *testing.T, dir string) {
	stick := filepath.Join(dir, "stick")
	e1 := storedNode(storedNetwork(t), dir, "e1").Start().AwaitReady()
	e2 := storedNode(storedNetwork(t), dir, "e2").Start().AwaitReady()
	e2.AsOperator("carry", stick, "--all")
	e1.AsOperator("carry", stick)
	s.awaitSaves(e1, "Dora")
	e2.AsOperator("carry", stick)
	s.awaitSaves(e2, "Dora")
	s.awaitContractor(e2)
}

// awaitSaves wants all that the old node has saved. Its edit of Rota must have merged with the line that names monday.
func (s storedOffline) awaitSaves(n *harness.Node, monday string) {
	get := func(path string) string { return n.Exchange(s.Colleague, "GET", path, "") }
	timing.Eventually(n.T, n.Name+" has the offline saves", func() error {
		return errors.Join(
			harness.Same(get("/Rota.md"), "200 Monday: "+monday+"\n\nFriday: Cem\n"),
			harness.Same(get("/Trip.md"), "200 written on the train\n"),
			harness.Holds(get("/Obsolete.md"), "404 "),
			harness.Holds(get("comments/Trip"), "No signal"),
			harness.Same(get("/-/files/ticket.txt"), "200 a ticket"),
		)
	})
}

func (s storedOffline) awaitContractor(n *harness.Node) {
	timing.Eventually(n.T, n.Name+" confines the external user", func() error { return checkContractor(n, s.Contractor, s.Colleague) })
}

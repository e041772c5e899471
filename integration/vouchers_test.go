package integration

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// restoredAsNew starts a wiki of its own from the backup of a node.
func (n *node) restoredAsNew(name string, args ...string) *node {
	n.t.Helper()
	backup, _, _ := n.backUp()
	restored := newNode(n.t, name, args...)
	restored.restoreFrom(backup, "--as-new")
	return restored.start().awaitReady()
}

// joinedByEmptyNode starts an empty node that joins this one.
func (n *node) joinedByEmptyNode(name string) *node {
	n.t.Helper()
	return newNode(n.t, name, "--join", n.address).start().awaitReady()
}

// TestRestoredWikiGrows restores a wiki twice. Each time the history comes to an empty node, and then to the next
// one at second hand.
func TestRestoredWikiGrows(t *testing.T) {
	t.Parallel()
	old := mesh(t, "e1", "e2")
	texts := map[string]string{"Plan": "by e1\n", "Minutes": "by e2\n"}
	old[0].mustPut("Plan", texts["Plan"])
	old[1].mustPut("Minutes", texts["Minutes"])
	old[1].putFile("poster.png", []byte("a poster"))
	old[0].awaitFile("poster.png", []byte("a poster"))
	awaitEqual(t, old...)
	last := old[0]
	old[1].stop()

	for round := range 2 {
		restored := last.restoredAsNew(fmt.Sprint("restored", round))
		last.stop()
		texts["Plan"] += fmt.Sprintln("edited after restore", round)
		restored.mustPut("Plan", texts["Plan"], "current")
		first := restored.joinedByEmptyNode(fmt.Sprint("first", round))
		awaitEqual(t, restored, first)
		first.awaitFile("poster.png", []byte("a poster"))
		sameMain(t, patience, texts, restored, first)
		restored.awaitWell()
		first.awaitWell()
		first.awaitNodes(2)
		restored.stop()

		last = first.joinedByEmptyNode(fmt.Sprint("second", round))
		awaitEqual(t, first, last)
		last.awaitFile("poster.png", []byte("a poster"))
		sameMain(t, patience, texts, first, last)
		first.stop()
	}
}

func TestRestoredWikiStaysClosed(t *testing.T) {
	t.Parallel()
	old := newNode(t, "old").start().awaitReady()
	old.mustPut("Board/Pay", "salaries\n")
	old.mustPut("Lunch", "soup\n")
	old.restrict("Board", "users", "users")
	restored := old.restoredAsNew("restored")
	empty := restored.joinedByEmptyNode("empty")
	eventually(t, "the empty node serves", func() error {
		status, _, _ := empty.do("GET", "/Board/Pay.md", nil, nil)
		if status == http.StatusOK {
			t.Fatal("a visitor reads the closed page")
		}
		_, err := empty.page("Lunch")
		return err
	})
	empty.awaitStatus(http.StatusNotFound, "/Board/Pay.md", "")
}

// TestRestoredWikiJoinsItsOldMesh: the vouchers end no log of a member, also on a node that has known the old
// members only through them.
func TestRestoredWikiJoinsItsOldMesh(t *testing.T) {
	t.Parallel()
	old := newNode(t, "old").start().awaitReady()
	old.mustPut("Plan", "before the backup\n")
	restored := old.restoredAsNew("restored")
	empty := restored.joinedByEmptyNode("empty")
	awaitEqual(t, restored, empty)
	old.mustPut("Later", "after the backup\n")
	restored.stop()
	restored.start("--join", old.address).awaitReady()
	empty.awaitNodes(3)
	old.mustPut("Latest", "after the join\n")
	awaitEqual(t, old, restored, empty)
	empty.awaitWell()
}

func TestBanOfARestoredNodeNamesWhatItHides(t *testing.T) {
	t.Parallel()
	old, founder := newNode(t, "old").start().awaitReady(), newNode(t, "founder").start().awaitReady()
	old.mustPut("Archive", "from another wiki\n")
	restored := old.restoredAsNew("restored", "--join", founder.address)
	awaitEqual(t, founder, restored)
	founder.awaitNodes(2)

	wantText(t, founder.mustOperate("network", "ban", "restored"), "warning", "vouched")
	founder.awaitStatus(http.StatusNotFound, "/Archive.md", "")
	wantText(t, founder.awaitFinding(`note +restored history: .*restored`), "erwik network unban")
	founder.mustOperate("network", "unban", "restored")
	founder.awaitResponse("/Archive.md", "from another wiki")
}

// The rules are among the edits that only the banned node has vouched for. They must outlast its word.
func TestBanOfARestoredNodeOpensNothing(t *testing.T) {
	t.Parallel()
	old, founder := newNode(t, "old").start().awaitReady(), newNode(t, "founder").start().awaitReady()
	old.mustOperate("user", "add", "ann", "--role", "editor")
	token := old.administer("user", "token", "ann")
	old.restrict("Board", "users", "users")
	restored := old.restoredAsNew("restored", "--join", founder.address)
	founder.awaitNodes(2)
	eventually(t, "ann saves a closed page at the founder", func() error {
		header := map[string]string{"Authorization": "Bearer " + token, "Content-Type": "application/json"}
		status, _, _ := founder.do("PUT", "/-/api/v1/pages/Board/Pay", header, strings.NewReader(`{"text":"salaries\n"}`))
		return holds(status, "20")
	})
	awaitEqual(t, founder, restored)

	founder.mustOperate("network", "ban", "restored")
	empty := founder.joinedByEmptyNode("empty")
	awaitEqual(t, founder, empty)
	for _, n := range []*node{founder, empty} {
		_, body, err := n.do("GET", "/Board/Pay.md", nil, nil)
		if err != nil || contains(body, "salaries") {
			t.Errorf("a visitor of %s reads %q, %v", n.name, body, err)
		}
	}
}

package integration

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// restoredAsNew starts a wiki of its own from the backup of a node.
func restoredAsNew(n *harness.Node, name string, args ...string) *harness.Node {
	n.T.Helper()
	backup, _, _ := n.BackUp()
	restored := harness.NewNode(n.T, name, args...)
	restoreFrom(restored, backup, "--as-new")
	return restored.Start().AwaitReady()
}

// joinedByEmptyNode starts an empty node that joins this one.
func joinedByEmptyNode(n *harness.Node, name string) *harness.Node {
	n.T.Helper()
	return harness.NewNode(n.T, name, "--join", n.Address).Start().AwaitReady()
}

// TestRestoredWikiGrows restores a wiki twice. Each time the history comes to an empty node, and then to the next
// one at second hand.
func TestRestoredWikiGrows(t *testing.T) {
	t.Parallel()
	old := harness.Mesh(t, "e1", "e2")
	texts := map[string]string{"Plan": "by e1\n", "Minutes": "by e2\n"}
	old[0].MustPut("Plan", texts["Plan"])
	old[1].MustPut("Minutes", texts["Minutes"])
	old[1].PutFile("poster.png", []byte("a poster"))
	old[0].AwaitFile("poster.png", []byte("a poster"))
	harness.AwaitEqual(t, old...)
	last := old[0]
	old[1].Stop()

	for round := range 2 {
		restored := restoredAsNew(last, fmt.Sprint("restored", round))
		last.Stop()
		texts["Plan"] += fmt.Sprintln("edited after restore", round)
		restored.MustPut("Plan", texts["Plan"], "current")
		first := joinedByEmptyNode(restored, fmt.Sprint("first", round))
		harness.AwaitEqual(t, restored, first)
		first.AwaitFile("poster.png", []byte("a poster"))
		harness.AwaitSameMain(t, timing.Patience, texts, restored, first)
		restored.AwaitWell()
		first.AwaitWell()
		first.AwaitNodes(2)
		restored.Stop()

		last = joinedByEmptyNode(first, fmt.Sprint("second", round))
		harness.AwaitEqual(t, first, last)
		last.AwaitFile("poster.png", []byte("a poster"))
		harness.AwaitSameMain(t, timing.Patience, texts, first, last)
		first.Stop()
	}
}

func TestRestoredWikiStaysClosed(t *testing.T) {
	t.Parallel()
	old := harness.NewNode(t, "old").Start().AwaitReady()
	old.MustPut("Board/Pay", "salaries\n")
	old.MustPut("Lunch", "soup\n")
	old.Restrict("Board", "users", "users")
	restored := restoredAsNew(old, "restored")
	empty := joinedByEmptyNode(restored, "empty")
	timing.Eventually(t, "the empty node serves", func() error {
		status, _, _ := empty.Do("GET", "/Board/Pay.md", nil, nil)
		if status == http.StatusOK {
			t.Fatal("a visitor reads the closed page")
		}
		_, err := empty.Page("Lunch")
		return err
	})
	empty.AwaitStatus(http.StatusNotFound, "/Board/Pay.md", "")
}

// TestRestoredWikiJoinsItsOldMesh: the vouchers end no log of a member, also on a node that has known the old
// members only through them.
func TestRestoredWikiJoinsItsOldMesh(t *testing.T) {
	t.Parallel()
	old := harness.NewNode(t, "old").Start().AwaitReady()
	old.MustPut("Plan", "before the backup\n")
	restored := restoredAsNew(old, "restored")
	empty := joinedByEmptyNode(restored, "empty")
	harness.AwaitEqual(t, restored, empty)
	old.MustPut("Later", "after the backup\n")
	restored.Stop()
	restored.Start("--join", old.Address).AwaitReady()
	empty.AwaitNodes(3)
	old.AwaitFinding("note +members: restored has joined with a history, and has brought these members along.*: empty")
	old.MustPut("Latest", "after the join\n")
	harness.AwaitEqual(t, old, restored, empty)
	empty.AwaitWell()
}

func TestBanOfARestoredFounderKeepsItsHistory(t *testing.T) {
	t.Parallel()
	old := harness.NewNode(t, "old").Start().AwaitReady()
	old.MustPut("Archive", "from before the restore\n")
	founder := restoredAsNew(old, "founder")
	server := joinedByEmptyNode(founder, "server")
	harness.AwaitEqual(t, founder, server)
	server.AwaitNodes(2)

	server.MustOperate("network", "ban", "founder", "--yes")
	empty := joinedByEmptyNode(server, "empty")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Archive": "from before the restore\n"}, server, empty)
	for _, n := range []*harness.Node{server, empty} {
		n.AwaitResponse("/Archive.md", "from before the restore")
		n.AwaitWell()
	}
}

// The rules are among the edits that only the banned node has vouched for. They must outlast its word.
func TestBanOfARestoredNodeOpensNothing(t *testing.T) {
	t.Parallel()
	old, founder := harness.NewNode(t, "old").Start().AwaitReady(), harness.NewNode(t, "founder").Start().AwaitReady()
	old.AdmitEveryone().MustOperate("user", "add", "ann", "--role", "editor")
	token := old.Administer("user", "token", "ann")
	old.Restrict("Board", "users", "users")
	restored := restoredAsNew(old, "restored", "--join", founder.Address)
	founder.AwaitNodes(2)
	timing.Eventually(t, "ann saves a closed page at the founder", func() error {
		header := map[string]string{"Authorization": "Bearer " + token, "Content-Type": "application/json"}
		status, _, _ := founder.Do("PUT", "/-/api/v1/pages/Board/Pay", header, strings.NewReader(`{"text":"salaries\n"}`))
		return harness.Holds(status, "20")
	})
	harness.AwaitEqual(t, founder, restored)

	founder.MustOperate("network", "ban", "restored")
	empty := joinedByEmptyNode(founder, "empty")
	harness.AwaitEqual(t, founder, empty)
	for _, n := range []*harness.Node{founder, empty} {
		_, body, err := n.Do("GET", "/Board/Pay.md", nil, nil)
		if err != nil || harness.Contains(body, "salaries") {
			t.Errorf("a visitor of %s reads %q, %v", n.Name, body, err)
		}
	}
}

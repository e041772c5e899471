package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// rollBack gives a stopped node the database of a backup, and removes some other entries.
func rollBack(n *harness.Node, backup string, removed ...string) {
	old := filepath.Join(n.T.TempDir(), "old")
	_, err := harness.Run("restore", backup, "--data", old)
	for _, entry := range append(removed, "pebble") {
		harness.NoError(n.T, err, os.RemoveAll(filepath.Join(n.Dir, entry)))
	}
	harness.NoError(n.T, os.Rename(filepath.Join(old, "pebble"), filepath.Join(n.Dir, "pebble")))
}

// TestLostRuleOpensNothing: neither the loss nor its acceptance shows a page that the lost rule had closed.
func TestLostRuleOpensNothing(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("HR/Pay", "salaries\n")
	token := n.AddUser("ann", "admin")
	n.Restrict("HR", "everyone", "users")
	open, _, _ := n.BackUp()
	n.Restrict("HR", "users", "users")
	n.Kill()
	rollBack(n, open)
	n.Start().AwaitFinding("ACT +saves: .*serves only its operator")
	for _, caller := range []string{"", token} {
		harness.WantText(t, n.Exchange(caller, "GET", "/-/api/v1/pages/HR/Pay", ""), "503 ", `"damaged"`)
	}
	newcomer := harness.NewNode(t, "e2").Start("--join", n.Address)
	newcomer.AwaitFinding("ACT +join: .*has lost access rules")
	newcomer.Kill()

	n.Restrict("Board", "admins", "admins")
	harness.WantText(t, n.MustOperate("repair", "--accept-loss", "--json"), `"/"`, `"HR"`)
	harness.WantText(t, n.Exchange("", "GET", "/-/api/v1/pages/HR/Pay", ""), "401 ")
	harness.WantText(t, n.Exchange(token, "GET", "/HR/Pay.md", ""), "200 salaries")

	for _, folder := range []string{"/", "HR", "Board"} { // a wiki that is opened on purpose has lost nothing
		n.MustOperate("access", "rm", folder)
	}
	n.Kill()
	n.Start().AwaitReady().AwaitResponse("/HR/Pay.md", "salaries")
	n.MustOperate("user", "rm", "ann")
	n.AwaitFinding("note +access: the last admin was removed")
}

// TestNeighborEndsALoss: a member stays closed while it is alone, and needs no operator afterwards.
func TestNeighborEndsALoss(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	all[1].MustPut("Pay", "salaries\n")
	open, _, _ := all[1].BackUp()
	all[0].Restrict("/", "users", "users")
	all[1].AwaitStatus(401, "/-/api/v1/pages/Pay", "")
	all[0].Stop()
	all[1].Kill()
	rollBack(all[1], open)
	harness.WantText(t, all[1].Start().Exchange("", "GET", "/-/api/v1/pages/Pay", ""), "503 ")
	all[0].Start()
	all[1].AwaitReady().AwaitStatus(401, "/-/api/v1/pages/Pay", "")
}

// TestFolderOutlastsALoss: its files are the last copy of the pages.
func TestFolderOutlastsALoss(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1", "--folder", harness.SourceDir(t, "Notes.md", "only here\n")).Start()
	n.AwaitResponse("/Notes.md", "only here")
	n.Stop()
	harness.NoError(t, os.RemoveAll(filepath.Join(n.Dir, "pebble")))
	n.Start().AwaitFinding("note +folder .*not synced")
	n.MustOperate("repair", "--accept-loss")
	n.AwaitResponse("/Notes.md", "only here")
}

// TestGitAheadOfTheDatabase: only git and the quorum know of a lost save.
//
//suite:disk
func TestGitAheadOfTheDatabase(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("One", "one\n")
	early, _, _ := n.BackUp()
	n.MustPut("Two", "two\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Two": "two\n"}, n)
	n.Stop()
	rollBack(n, early, "vector", "mark")
	n.Start().AwaitFinding("ACT +saves: acknowledged saves are missing")
	n.AwaitFinding("note +disk: .*last copy of lost pages")
	n.MustPut("Three", "three\n")
	n.MustOperate("repair", "--accept-loss")
	n.AwaitFinding("ACT +git: .*names saves that this node lacks\n +do: .*\n +see: erwik help troubleshooting.md#lost-saves")
	n.MustOperate("network", "recover")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"One": "one\n", "Three": "three\n"}, n)
	n.AwaitFinding("note +git: another history of main is not merged")
	n.AwaitWell()
}

// TestDerivedDataProvesALoss: as in a file copy of a running node, one folder is newer than all others.
//
//suite:disk
func TestDerivedDataProvesALoss(t *testing.T) {
	t.Parallel()
	for newer, older := range map[string]string{"search": "quorum", "quorum": "search"} {
		t.Run(newer, func(t *testing.T) {
			t.Parallel()
			n := harness.NewNode(t, "e1").Start().AwaitReady()
			early, _, _ := n.BackUp()
			n.MustPut("Late", "zebrafish\n")
			n.AwaitResponse("/-/api/v1/search?q=zebrafish", "Late")
			harness.AwaitSameMain(t, timing.Patience, map[string]string{"Late": "zebrafish\n"}, n)
			n.Kill()
			rollBack(n, early, "vector", "mark", "git", older)
			n.Start().AwaitFinding("ACT +saves: acknowledged saves are missing")
		})
	}
}

func TestRepairFailsWithAWrongBackup(t *testing.T) {
	t.Parallel()
	n, other := harness.NewNode(t, "e1").Start().AwaitReady(), harness.NewNode(t, "other").Start().AwaitReady()
	other.MustPut("Foreign", "foreign\n")
	foreign, _, _ := other.BackUp()
	cut, _, _ := n.BackUp()
	harness.NoError(t, os.Truncate(cut, 100))
	for _, file := range []string{foreign, cut} {
		out, err := n.Operate("repair", file)
		harness.WantText(t, fmt.Sprint(out, err), "Try another backup", "exit status 1")
	}
}

// TestLostPack: git goes on with the pages of a push whose commits are lost.
//
//suite:disk
func TestLostPack(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.PushFiles("Pushed.md", "pushed\n")
	n.MustPut("Later", "later\n")
	n.Stop()
	harness.NoError(t, os.RemoveAll(filepath.Join(n.Dir, "chunks")), os.RemoveAll(filepath.Join(n.Dir, "git")))
	n.Start().AwaitFinding("ACT +git: .*names saves that this node lacks")
	n.MustOperate("network", "recover")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Pushed": "pushed\n", "Later": "later\n"}, n)
}

// TestExchangedAddresses: each node starts at the former address of the next.
func TestExchangedAddresses(t *testing.T) {
	t.Parallel()
	for _, names := range [][]string{{"e1", "e2"}, {"e1", "e2", "e3"}} {
		t.Run(fmt.Sprint(len(names)), func(t *testing.T) {
			t.Parallel()
			all := harness.Mesh(t, names...)
			var addresses []string
			for _, n := range all {
				n.MustPut(n.Name, "before\n")
				addresses = append(addresses, n.Address)
			}
			harness.AwaitEqual(t, all...)
			for _, n := range all {
				n.Stop()
			}
			for i, n := range all {
				n.Address, n.Args = addresses[(i+1)%len(all)], nil
				n.Start()
			}
			all[0].MustPut("After", "after\n")
			harness.AwaitEqual(t, all...)
		})
	}
}

package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestLockBindsAndHoldsItsBase(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.bob.put("Team/Budget.xlsx", "first")
	d.ann.wantFile("Team/Budget.xlsx", "first")
	lock := d.ann.lock("Team/Budget.xlsx")
	d = d.restart()
	for _, headers := range [][]string{nil, lock} { // the token of a lock is its user's alone
		d.bob.must(423, "PUT", "Team/Budget.xlsx", "bob's", headers...)
		d.bob.must(423, "DELETE", "Team", "", headers...)
		d.bob.transfer(423, "MOVE", "Team", "Crew", headers...)
	}
	d.bob.must(423, "LOCK", "Team/Budget.xlsx", lockBody)
	d.bob.must(409, "UNLOCK", "Team/Budget.xlsx", "", "Lock-Token", strings.Trim(lock[1], "()"))
	if got := d.bob.describe("Team/Budget.xlsx")[0].Owner; got != "ann" {
		t.Errorf("got the owner %q, want ann", got)
	}
	eve := d.operator.addExternal("eve", api.RoleReader).mount()
	d.operator.shareWith("Team", "users", "eve")
	if got := eve.describe("Team/Budget.xlsx")[0].Owner; got != "somebody" {
		t.Errorf("an external user gets the owner %q, want somebody", got)
	}

	d.bobsToken.want(200, "PUT", "/-/files/Team/Budget.xlsx?base=current", "from the browser")
	d.ann.wantFile("Team/Budget.xlsx", "from the browser") // as a preview does, while the program has the first
	d.ann.put("Team/Budget.xlsx", "ann's", lock...)
	d.ann.unlock("Team/Budget.xlsx", lock)
	d.ann.wantTree("Team/", "Team/Budget (conflicted copy, e1).xlsx", "Team/Budget.xlsx")
}

func TestProgramThatLocksFirstSavesWhatItHasRead(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.bob.put("Budget.xlsx", "first")
	d.ann.put("Budget.xlsx", "second")
	lock := d.bob.lock("Budget.xlsx")
	d.bob.wantFile("Budget.xlsx", "second")
	d.bob.put("Budget.xlsx", "third", lock...)
	d.bob.unlock("Budget.xlsx", lock)
	d.bob.wantTree("Budget.xlsx")

	lock = d.bob.lock("New.xlsx")
	d.bob.wantFile("New.xlsx", "")
	d.bob.unlock("New.xlsx", lock)
	d.wantPaths("Budget.xlsx")
}

func TestLockOnAFolderEndsAtItsUsersRights(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.ann.put("HR/Pay.xlsx", "first")
	d.ann.lock("HR/Pay.xlsx")
	d.bob.lock("")
	d.ann.must(423, "PUT", "Open.txt", "x")
	d.ann.put("HR/Other.xlsx", "x")
}

func TestLocksAndClaimsTakeTurns(t *testing.T) {
	t.Parallel()
	secret, dir := cluster.NewSecret(), t.TempDir()
	north := newDriveTeam(t, Config{Name: "north", Secret: secret})
	south := north.at(start(t, Config{Name: "south", Secret: secret, Join: []string{north.ann.node.Addr().String()}, Folders: []string{dir + "=Drive"}}))
	north.ann.put("Drive/Budget.ods", "first")
	awaitDirectory(t, dir, "Budget.ods")
	awaitOwner := func(m mount, want string) {
		t.Helper()
		timing.Eventually(t, "the owner of the lock", func() error {
			if got := m.describe("Drive/Budget.ods")[0].Owner; got != want {
				return fmt.Errorf("got %q, want %q", got, want)
			}
			return nil
		})
	}

	lock := north.ann.lock("Drive/Budget.ods")
	awaitDirectory(t, dir, ".~lock.Budget.ods#", "Budget.ods")
	awaitOwner(south.bob, "ann, in north")
	south.bob.must(423, "LOCK", "Drive/Budget.ods", lockBody)
	north.ann.unlock("Drive/Budget.ods", lock)
	awaitDirectory(t, dir, "Budget.ods")

	lockFile := filepath.Join(dir, ".~lock.Budget.ods#")
	if err := os.WriteFile(lockFile, []byte("Kim,kim,pc,09.01.2027 10:00,file:///kim;"), 0o644); err != nil {
		t.Fatal(err)
	}
	awaitOwner(north.ann, "Kim, in south")
	north.ann.must(423, "LOCK", "Drive/Budget.ods", lockBody)
	if err := os.Remove(lockFile); err != nil {
		t.Fatal(err)
	}
	awaitOwner(north.ann, "")
	north.ann.lock("Drive/Budget.ods")
}

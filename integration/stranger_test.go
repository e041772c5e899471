package integration

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestStrangerAtTheJoinAddress: the founder of a closed wiki loses its disk, and begins an open wiki at its address.
func TestStrangerAtTheJoinAddress(t *testing.T) {
	t.Parallel()
	for _, restarts := range []bool{false, true} {
		t.Run(fmt.Sprint("restarts=", restarts), func(t *testing.T) {
			t.Parallel()
			all := harness.Mesh(t, "e1", "e2")
			stranger, member := all[0], all[1]
			member.MustPut("Staff/Plan", "closed\n")
			token := member.AddUser("ann", "reader")
			member.Restrict("Staff", "users", "users")
			stranger.LoseDisk()
			if restarts {
				member.Stop()
				stranger.Start().AwaitReady().MustPut("Brought", "x\n")
				member.Start()
			} else {
				stranger.Start()
			}
			timing.Eventually(t, "the stranger has the closed page, and no visitor has read it", func() error {
				if _, body, _ := stranger.Do("GET", "/Staff/Plan.md", nil, nil); strings.Contains(string(body), "closed\n") {
					t.Fatal("a visitor has read the closed page")
				}
				status, _, _ := stranger.Do("GET", "/Staff/Plan.md", map[string]string{"Authorization": "Bearer " + token}, nil)
				return harness.Holds(status, "200")
			})
			harness.AwaitEqual(t, all...)
			if restarts {
				member.AwaitFinding("note +join: .* edits of 1 page: Brought")
			}
			wantSponsor(stranger, "e2")
			member.MustOperate("network", "ban", stranger.MustStatus().Node)
		})
	}
}

// wantSponsor demands that a node has joined through another one.
func wantSponsor(n *harness.Node, sponsor string) {
	n.T.Helper()
	n.AwaitHTTP(http.StatusOK, `"sponsor":true`, "POST", "/-/api/v1/network/ban", `{"node": "`+sponsor+`", "dry_run": true}`, n.OperatorHeader())
}

func TestStrangerWithAccountsStaysOut(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	stranger, member := all[0], all[1]
	member.MustPut("Plan", "ours\n")
	address := stranger.Address
	stranger.LoseDisk().Address = "" // out of the member's sight, until it has an account
	stranger.Start().AwaitReady().AdmitEveryone().MustOperate("user", "add", "eve", "--role", "admin")
	stranger.Stop()
	stranger.Address = address
	stranger.Start()
	remedy := member.AwaitFinding("ACT +join: a node of another wiki answers at " + stranger.Address)
	harness.NoError(t, harness.Holds(remedy, "empty data directory"))
	stranger.AwaitStatus(http.StatusNotFound, "/Plan.md", "")

	stranger.LoseDisk().Start().AwaitBody("/Plan.md", "ours")
	timing.Eventually(t, "the finding ends", func() error {
		if out, _ := member.Operate("doctor"); strings.Contains(out, "another wiki") {
			return errors.New(out)
		}
		return nil
	})
}

// TestStartNextToAStrangerWithAccounts: as in earlier releases, only accounts on both sides keep a start from joining.
func TestStartNextToAStrangerWithAccounts(t *testing.T) {
	t.Parallel()
	for _, hasAccounts := range []bool{false, true} {
		t.Run(fmt.Sprint("hasAccounts=", hasAccounts), func(t *testing.T) {
			t.Parallel()
			all := harness.Mesh(t, "e1", "e2")
			stranger, member := all[0], all[1]
			member.MustPut("Plan", "ours\n")
			if hasAccounts {
				member.MustOperate("user", "add", "ann", "--role", "admin")
			}
			member.Stop()
			stranger.LoseDisk().Start().AwaitReady().AdmitEveryone().MustOperate("user", "add", "eve", "--role", "admin")
			member.Start()
			if hasAccounts {
				member.AwaitFinding("ACT +join: a node of another wiki answers")
				stranger.AwaitStatus(http.StatusNotFound, "/Plan.md", "")
				return
			}
			stranger.AwaitBody("/Plan.md", "ours")
			timing.Eventually(t, "a warning", func() error { return harness.Holds(member.Log.String(), "its admins are now admins of this wiki") })
		})
	}
}

// TestStrangersThatFoundedAWiki: the first two of three pods lose their volumes while the third is down.
func TestStrangersThatFoundedAWiki(t *testing.T) {
	t.Parallel()
	all := pods(t, 3)
	for _, n := range all {
		n.Start()
	}
	member := all[2].AwaitReady()
	member.PushFiles("Old.md", "kept\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Old": "kept\n"}, all...)
	member.AwaitNodes(3)
	lost := []string{all[0].MustStatus().Node, all[1].MustStatus().Node}
	oldTip, err := member.Tip()
	harness.NoError(t, err)
	member.Stop()
	timing.Pause(time.Second) // the ages of nodes are whole seconds
	all[0].LoseDisk()
	all[1].LoseDisk()
	all[0].Start()
	all[1].Start().AwaitReady().MustPut("New", "brought\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"New": "brought\n"}, all[:2]...)

	member.Start()
	harness.AwaitEqual(t, all...)
	member.AwaitFinding("note +join: .* edits of 1 page: New")
	for _, id := range lost {
		member.MustOperate("network", "forget", id)
	}
	wantSponsor(all[0], "wiki-2")
	timing.Eventually(t, "git works, if need be as doctor says", func() error {
		out, err := member.Operate("doctor")
		if strings.Contains(out, "network recover") {
			member.Operate("network", "recover")
		}
		if err != nil {
			return errors.New(out)
		}
		return nil
	})
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Old": "kept\n", "New": "brought\n"}, all...)
	clone := t.TempDir()
	harness.Git(t, clone, "clone", "-q", member.GitURL(), ".")
	harness.NoError(t, harness.Holds(harness.Git(t, clone, "rev-list", "--first-parent", "main"), oldTip)) // the strangers' history is merged into it
}

// TestRemovalLasts: the node at which it was given is lost, another restarts, and a new one joins.
func TestRemovalLasts(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "a", "b", "old")
	a, b, old := all[0], all[1], all[2]
	harness.NoError(t, harness.Holds(a.MustOperate("network", "forget", "old"), "warning: old: it still runs"))
	for _, n := range all {
		n.AwaitNodes(3)
	}
	old.Stop()
	timing.Eventually(t, "the stopped node is forgotten", func() error {
		a.Operate("network", "forget", "old") // b may know a later incarnation than a
		return wantUnlisted(b, "old")
	})
	a.Stop()
	b.Stop()
	harness.NoError(t, wantUnlisted(b.Start().AwaitReady(), "old"))
	late := harness.NewNode(t, "late", "--join", b.Address).Start().AwaitReady()
	timing.Eventually(t, "a later node knows the removal", func() error { return wantUnlisted(late, "old") })
}

func wantUnlisted(n *harness.Node, name string) error {
	var rows []harness.NodeRow
	if err := n.Get("network/nodes", &rows); err != nil {
		return err
	}
	for _, r := range rows {
		if r.Name == name {
			return fmt.Errorf("%s lists %s", n.Name, name)
		}
	}
	return nil
}

func TestBanOfAForgottenNode(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	id := all[1].MustStatus().Node
	all[1].Stop()
	all[0].MustOperate("network", "forget", "e2")
	all[0].WantRefusal("erwik network ban "+id, "network", "forget", id[:4])
	all[0].MustOperate("network", "ban", id[:4])
	harness.WantText(t, all[0].MustOperate("network", "bans"), id[:4])
}

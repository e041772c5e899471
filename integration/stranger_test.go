package integration

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// loseDisk stops a node, and gives it an empty data directory.
func (n *node) loseDisk() *node {
	n.stop()
	n.dir += "-empty"
	return n
}

// TestStrangerAtTheJoinAddress: the founder of a closed wiki loses its disk, and begins an open wiki at its address.
func TestStrangerAtTheJoinAddress(t *testing.T) {
	t.Parallel()
	for _, restarts := range []bool{false, true} {
		t.Run(fmt.Sprint("restarts=", restarts), func(t *testing.T) {
			t.Parallel()
			all := mesh(t, "e1", "e2")
			stranger, member := all[0], all[1]
			member.mustPut("Staff/Plan", "closed\n")
			token := member.newReader("ann")
			member.restrict("Staff", "users", "users")
			stranger.loseDisk()
			if restarts {
				member.stop()
				stranger.start().awaitReady().mustPut("Brought", "x\n")
				member.start()
			} else {
				stranger.start()
			}
			eventually(t, "the stranger has the closed page, and no visitor has read it", func() error {
				if _, body, _ := stranger.do("GET", "/Staff/Plan.md", nil, nil); strings.Contains(string(body), "closed\n") {
					t.Fatal("a visitor has read the closed page")
				}
				status, _, _ := stranger.do("GET", "/Staff/Plan.md", map[string]string{"Authorization": "Bearer " + token}, nil)
				return holds(status, "200")
			})
			awaitEqual(t, all...)
			if restarts {
				member.awaitFinding("note +join: .* edits of 1 page: Brought")
			}
			stranger.wantRefusal("joined through", "network", "ban", "e2")
			member.mustOperate("network", "ban", stranger.mustStatus().Node)
		})
	}
}

func TestStrangerWithAccountsStaysOut(t *testing.T) {
	t.Parallel()
	all := mesh(t, "e1", "e2")
	stranger, member := all[0], all[1]
	member.mustPut("Plan", "ours\n")
	address := stranger.address
	stranger.loseDisk().address = "" // out of the member's sight, until it has an account
	stranger.start().awaitReady().mustOperate("user", "add", "eve", "--role", "admin")
	stranger.stop()
	stranger.address = address
	stranger.start()
	remedy := member.awaitFinding("ACT +join: a node of another wiki answers at " + stranger.address)
	noError(t, holds(remedy, "empty data directory"))
	stranger.awaitStatus(http.StatusNotFound, "/Plan.md", "")

	stranger.loseDisk().start().awaitPage("/Plan.md", "ours")
	eventually(t, "the finding ends", func() error {
		if out, _ := member.operate("doctor"); strings.Contains(out, "another wiki") {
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
			all := mesh(t, "e1", "e2")
			stranger, member := all[0], all[1]
			member.mustPut("Plan", "ours\n")
			if hasAccounts {
				member.mustOperate("user", "add", "ann", "--role", "admin")
			}
			member.stop()
			stranger.loseDisk().start().awaitReady().mustOperate("user", "add", "eve", "--role", "admin")
			member.start()
			if hasAccounts {
				member.awaitFinding("ACT +join: a node of another wiki answers")
				stranger.awaitStatus(http.StatusNotFound, "/Plan.md", "")
				return
			}
			stranger.awaitPage("/Plan.md", "ours")
			eventually(t, "a warning", func() error { return holds(member.log.String(), "its admins are now admins of this wiki") })
		})
	}
}

// TestStrangersThatFoundedAWiki: the first two of three pods lose their volumes while the third is down.
func TestStrangersThatFoundedAWiki(t *testing.T) {
	t.Parallel()
	all := pods(t, 3)
	for _, n := range all {
		n.start()
	}
	member := all[2].awaitReady()
	member.pushFiles("Old.md", "kept\n")
	sameMain(t, patience, map[string]string{"Old": "kept\n"}, all...)
	member.awaitNodes(3)
	lost := []string{all[0].mustStatus().Node, all[1].mustStatus().Node}
	oldTip, err := member.tip()
	noError(t, err)
	member.stop()
	timing.Pause(time.Second) // the ages of nodes are whole seconds
	all[0].loseDisk()
	all[1].loseDisk()
	all[0].start()
	all[1].start().awaitReady().mustPut("New", "brought\n")
	sameMain(t, patience, map[string]string{"New": "brought\n"}, all[:2]...)

	member.start()
	awaitEqual(t, all...)
	member.awaitFinding("note +join: .* edits of 1 page: New")
	for _, id := range lost {
		member.mustOperate("network", "forget", id)
	}
	all[0].wantRefusal("joined through", "network", "ban", "wiki-2")
	eventually(t, "git works, if need be as doctor says", func() error {
		out, err := member.operate("doctor")
		if strings.Contains(out, "network recover") {
			member.operate("network", "recover")
		}
		if err != nil {
			return errors.New(out)
		}
		return nil
	})
	sameMain(t, patience, map[string]string{"Old": "kept\n", "New": "brought\n"}, all...)
	clone := t.TempDir()
	git(t, clone, "clone", "-q", member.gitURL(), ".")
	noError(t, holds(git(t, clone, "rev-list", "--first-parent", "main"), oldTip)) // the strangers' history is merged into it
}

// TestRemovalLasts: the node at which it was given is lost, another restarts, and a new one joins.
func TestRemovalLasts(t *testing.T) {
	t.Parallel()
	all := mesh(t, "a", "b", "old")
	a, b, old := all[0], all[1], all[2]
	noError(t, holds(a.mustOperate("network", "forget", "old"), "warning: old: it still runs"))
	for _, n := range all {
		n.awaitNodes(3)
	}
	old.stop()
	eventually(t, "the stopped node is forgotten", func() error {
		a.operate("network", "forget", "old") // b may know a later incarnation than a
		return wantUnlisted(b, "old")
	})
	a.stop()
	b.stop()
	noError(t, wantUnlisted(b.start().awaitReady(), "old"))
	late := newNode(t, "late", "--join", b.address).start().awaitReady()
	eventually(t, "a later node knows the removal", func() error { return wantUnlisted(late, "old") })
}

func wantUnlisted(n *node, name string) error {
	var rows []nodeRow
	if err := n.get("network/nodes", &rows); err != nil {
		return err
	}
	for _, r := range rows {
		if r.Name == name {
			return fmt.Errorf("%s lists %s", n.name, name)
		}
	}
	return nil
}

func TestBanOfAForgottenNode(t *testing.T) {
	t.Parallel()
	all := mesh(t, "e1", "e2")
	id := all[1].mustStatus().Node
	all[1].stop()
	all[0].mustOperate("network", "forget", "e2")
	all[0].wantRefusal("erwik network ban "+id, "network", "forget", id[:4])
	all[0].mustOperate("network", "ban", id[:4])
	wantText(t, all[0].mustOperate("network", "bans"), id[:4])
}

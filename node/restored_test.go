package node

import (
	"context"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/server"
)

// restoreCutOff stops a node, and returns the settings of its restored backup, which is told to join another node, but cannot dial.
func restoreCutOff(t *testing.T, from caller, backup, join string) Config {
	cfg := from.node.cfg
	cfg.Data, cfg.Join = filepath.Join(t.TempDir(), "data"), []string{join}
	cfg.Dial = func(context.Context, string) (net.Conn, error) { return nil, net.ErrClosed }
	stop(t, from.node)
	if _, err := Restore(t.Context(), cfg.Data, strings.NewReader(backup), RestoreOptions{}); err != nil {
		t.Fatal(err)
	}
	return cfg
}

func stop(t *testing.T, n *Node) {
	t.Helper()
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
}

func backupOf(c caller) string {
	var backup strings.Builder
	if err := c.node.writeBackup(c.t.Context(), &backup, server.BackupOptions{}); err != nil {
		c.t.Fatal(err)
	}
	return backup.String()
}

func TestRestoredNodeTakesNoVisitorsBeforeItHasTheRules(t *testing.T) {
	for name, c := range map[string]struct {
		members int // that the backup knows
		closed  bool
	}{"before the mesh": {1, true}, "before the rules": {2, true}, "open, before the mesh": {1, false}, "open": {2, false}} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				m := newSplitMesh(t, c.members)
				founder := m.nodes[0]
				founder.create("Early", "x")
				backup := backupOf(founder)
				m.add()
				other := m.nodes[1]
				if c.closed {
					awaitAnnouncements(t, founder.node)
					founder.addUser("ann", api.RoleAdmin)
					founder.restrict("/", "users", "users")
				}
				awaitSameLogs(founder, other)

				cfg := restoreCutOff(t, founder, backup, other.node.Addr().String())
				for range 2 { // a restart does not end the wait
					n := start(t, cfg)
					caller{t, n, nil}.want(503, "PUT", "pages/Anonymous", `{"text": "x"}`, "joining")
					caller{t, n, nil}.want(503, "GET", "pages/Early", "", "admits no visitors")
					caller{t, n, nil}.want(503, "GET", "/-/readyz", "", "not ready")
					awaitDiagnosis(t, n, "the node is ready", false)
					awaitDiagnosis(t, n, "admits no visitors", true)
					stop(t, n)
				}

				cfg.Dial = nil
				visitor := caller{t, start(t, cfg), nil}
				status := 503
				timing.Until(t, "the wait ends", func() bool {
					status = visitor.send("PUT", "pages/Anonymous", `{"text": "x"}`).Code
					return status != 503
				})
				if want := map[bool]int{true: 401, false: 201}[c.closed]; status != want {
					t.Errorf("a visitor's edit gets %d, want %d", status, want)
				}
			})
		})
	}
}

func TestLastRestoredNodeOfAnOpenWikiTakesVisitors(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		cfg := restoreCutOff(t, m.nodes[1], backupOf(m.nodes[1]), m.nodes[0].node.Addr().String())
		waiting := start(t, cfg)
		timing.Pause(restoreWait)
		caller{t, waiting, nil}.want(200, "GET", "/-/readyz", "")
		caller{t, waiting, nil}.create("Early", "the wait has a limit")
		awaitDiagnosis(t, waiting, "has not reached its mesh", true)
		stop(t, waiting)
		join := cfg.Join
		cfg.Join = nil
		n := start(t, cfg)
		caller{t, n, nil}.create("First", "without --join")
		stop(t, n)
		cfg.Join = join
		caller{t, start(t, cfg), nil}.create("Second", "the restore is over")
	})
}

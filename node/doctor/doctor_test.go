package doctor

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
)

func TestRepairedNodeSaysWhetherSavesAreMissing(t *testing.T) {
	for want, loss := range map[string]storage.Loss{"waits for no lost saves": {}, "saves are still missing": {Commits: 1}} {
		got := damageFindings(storage.Damage{Repaired: true}, loss)
		if len(got) != 1 || !strings.Contains(got[0].Do, want) {
			t.Errorf("with %+v, got %+v, want advice with %q", loss, got, want)
		}
	}
}

func TestStallsNeedAction(t *testing.T) {
	for _, c := range []struct {
		peer        mesh.Health
		level, text string
	}{
		{mesh.Health{State: mesh.StateAlive, Leads: 1, StalledIn: 60}, api.LevelAct, "have not arrived for 1m0s"},
		{mesh.Health{State: mesh.StateAlive, Via: "e2", Lacks: 1, StalledOut: 60}, api.LevelAct, "stored none of them for 1m0s"},
		{mesh.Health{State: mesh.StateAlive, Leads: 900, LeadsFor: 600, StalledIn: 2}, api.LevelNote, "misses 900"},
		{mesh.Health{State: mesh.StateUnreachable, GoneFor: 5}, api.LevelNote, "unreachable"},
		{mesh.Health{State: mesh.StateUnreachable, GoneFor: 60}, api.LevelAct, "unreachable for 1m0s"},
	} {
		if got := neighborFinding(&cluster.PeerHealth{Health: c.peer}, atThisSite, fileStates{}); got.Level != c.level || !strings.Contains(got.Text, c.text) {
			t.Errorf("got %+v, want %s and %q", got.Finding, c.level, c.text)
		}
	}
	lost := cluster.PeerHealth{Health: mesh.Health{State: mesh.StateAlive}, LostAdmission: cluster.Incident{What: "refused", At: time.Now()}}
	if got := neighborFinding(&lost, atThisSite, fileStates{}); got.Level != api.LevelAct || !strings.Contains(got.Text, "lost its admission") || !strings.HasSuffix(got.Text, ": refused") {
		t.Errorf("lost admission: %+v", got.Finding)
	}
	refusing := cluster.PeerHealth{Health: mesh.Health{State: mesh.StateUnreachable}, Trouble: cluster.Incident{Err: cause.ErrTurnedAway, At: time.Now()}}
	if got := neighborFinding(&refusing, atThisSite, fileStates{}); !strings.Contains(got.Do, "erwik network bans") {
		t.Errorf("a neighbor that has just begun to refuse this node: %+v", got.Finding)
	}
	refusing.Trouble.Err = cause.ErrOtherKey
	if got := neighborFinding(&refusing, atThisSite, fileStates{}); got.Level != api.LevelAct || !strings.Contains(got.Do, "erwik token") {
		t.Errorf("another key at a neighbor's address: %+v", got.Finding)
	}
	if got := stallFindings(&cluster.Health{FilesStalled: time.Minute}); len(got) != 1 || got[0].Level != api.LevelAct {
		t.Errorf("stalled files: %+v", got)
	}
	if got := stallFindings(&cluster.Health{FilesStalled: time.Second}); len(got) != 0 {
		t.Errorf("files on their way: %+v", got)
	}
}

func TestReachableNodeIsNotExplainedAsGone(t *testing.T) {
	for section, peer := range map[string]mesh.Health{
		"#speed-between-cities":     {State: mesh.StateAlive, Link: "up", Via: "e2"},
		"#behind-nat-or-a-firewall": {State: mesh.StateAlive, Link: "down", Via: "e2"},
		"#a-node-is-gone":           {State: mesh.StateUnreachable, GoneFor: 60},
	} {
		got := withHelp("neighbors", neighborFinding(&cluster.PeerHealth{Health: peer}, atThisSite, fileStates{}).Finding)
		if !strings.HasSuffix(got.Help, section) {
			t.Errorf("got %+v, want %s", got, section)
		}
	}
}

// TestOnlyNode: doctor calls a node the only one if it needs no other, but not while it
// joins.
func TestOnlyNode(t *testing.T) {
	for _, tt := range []struct {
		name   string
		health cluster.Health
		want   bool
	}{
		{"alone", cluster.Health{Ready: true}, true},
		{"joining", cluster.Health{}, false},
		{"join failed", cluster.Health{JoinError: errors.New("refused")}, false},
		{"has neighbors", cluster.Health{Ready: true, Peers: make([]cluster.PeerHealth, 1)}, false},
	} {
		if got := fmt.Sprint(meshFindings(&tt.health)); strings.Contains(got, "only node") != tt.want {
			t.Errorf("%s: %s", tt.name, got)
		}
	}
}

func TestRefusedNodeIsNotToldToRecover(t *testing.T) {
	silent := cluster.PeerHealth{Health: mesh.Health{State: mesh.StateUnreachable}}
	if got := lostVotersAdvice([]cluster.PeerHealth{silent}, false); !strings.Contains(got, "network recover") {
		t.Errorf("a voter that does not answer: %q", got)
	}
	refusing := silent
	refusing.Trouble = cluster.Incident{Err: cause.ErrTurnedAway, At: time.Now()}
	got := lostVotersAdvice([]cluster.PeerHealth{silent, refusing}, false)
	if strings.Contains(got, "network recover") || !strings.Contains(got, "network bans") {
		t.Errorf("a voter that refuses this node: %q", got)
	}
}

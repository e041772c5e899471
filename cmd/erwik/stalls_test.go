package main

import (
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
)

func TestStallsNeedAction(t *testing.T) {
	for _, c := range []struct {
		peer        mesh.Health
		level, text string
	}{
		{mesh.Health{State: mesh.StateAlive, Leads: 1, StalledIn: 60}, levelAct, "have not arrived for 1m0s"},
		{mesh.Health{State: mesh.StateAlive, Via: "e2", Lacks: 1, StalledOut: 60}, levelAct, "stored none of them for 1m0s"},
		{mesh.Health{State: mesh.StateAlive, Leads: 900, LeadsFor: 600, StalledIn: 2}, levelNote, "misses 900"},
		{mesh.Health{State: mesh.StateUnreachable, GoneFor: 5}, levelNote, "unreachable"},
		{mesh.Health{State: mesh.StateUnreachable, GoneFor: 60}, levelAct, "unreachable for 1m0s"},
		{mesh.Health{State: mesh.StateUnreachable, Outdated: true}, levelAct, "version mismatch"},
	} {
		if got := neighborFinding(&cluster.PeerHealth{Health: c.peer}); got.Level != c.level || !strings.Contains(got.Text, c.text) {
			t.Errorf("got %+v, want %s and %q", got.finding, c.level, c.text)
		}
	}
	if got := stallFindings(&cluster.Health{FilesStalled: time.Minute}); len(got) != 1 || got[0].Level != levelAct {
		t.Errorf("stalled files: %+v", got)
	}
	if got := stallFindings(&cluster.Health{FilesStalled: time.Second}); len(got) != 0 {
		t.Errorf("files on their way: %+v", got)
	}
}

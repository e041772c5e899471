package doctor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
)

func twoSites(in api.Backlog) api.Sites {
	return api.Sites{
		Sites: []api.Site{{Nodes: []string{"e1", "e2"}}, {Nodes: []string{"e3", "e4"}}},
		Lines: []api.Line{{From: "e1", To: "e3", Speed: 250, Out: &api.Backlog{Commits: 2, Time: 5}, In: &in}},
	}
}

func TestSiteFindings(t *testing.T) {
	got := fmt.Sprint(siteFindings(twoSites(api.Backlog{Files: 1, FileBytes: 200 << 10, Time: 1200}), []string{"e4"}))
	for _, want := range []string{
		"here: e1, e2; behind a slow line: e3, e4",
		"e1 to e3, about 2000 bit/s. Waiting for e3: 2 commits, about 5 seconds.",
		"Waiting for e1: 200 KiB of 1 file, about 20 minutes",
		"connection attempts: e4",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in %s", want, got)
		}
	}
	if got := siteFindings(api.Sites{}, []string{"e4"}); len(got) > 0 {
		t.Errorf("one site: %+v", got)
	}
}

func TestLineIsNoFault(t *testing.T) {
	health := func(stalled time.Duration) *cluster.Health {
		end := mesh.Health{Name: "e3", State: mesh.StateAlive, Link: "slow", Lacks: 1, LacksFor: 600}
		end.StalledOut = stalled.Seconds()
		relayed := mesh.Health{Name: "e4", State: mesh.StateAlive, Link: "down", Via: "e3", Lacks: 9, LacksFor: 600}
		failedDial := cluster.Incident{What: "timeout", At: time.Now()}
		peers := []cluster.PeerHealth{{Health: end}, {Health: relayed, Trouble: failedDial}}
		return &cluster.Health{FilesStalled: stalled, Peers: peers}
	}
	h := health(time.Hour)
	allowForLines(h, twoSites(api.Backlog{FilesMoving: true}))
	for _, p := range h.Peers {
		if got := neighborFinding(&p, true); got.Level != api.LevelOK || got.Do != "" || got.LastError != "" {
			t.Errorf("%+v", got)
		}
	}
	if got := stallFindings(h); len(got) > 0 {
		t.Errorf("files that are crossing: %+v", got)
	}

	h = health(3 * time.Hour)
	allowForLines(h, twoSites(api.Backlog{}))
	if len(stallFindings(h)) != 1 || neighborFinding(&h.Peers[0], true).Level != api.LevelAct {
		t.Errorf("the line excuses a standstill of hours: %+v", h)
	}
}

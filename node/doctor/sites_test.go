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
		Sites: []api.Site{{Nodes: []string{"e1", "e2"}}, {Nodes: []string{"e3", "e4"}, Slow: true}},
		Lines: []api.Line{{From: "e1", To: "e3", Speed: 250, Out: &api.Backlog{Commits: 2, Time: 5}, In: &in}},
	}
}

func TestSiteFindings(t *testing.T) {
	got := fmt.Sprint(siteFindings(twoSites(api.Backlog{Files: 1, FileBytes: 200 << 10, Time: 1200})))
	for _, want := range []string{
		"here: e1, e2; behind a slow line: e3, e4",
		"e1 to e3, about 2000 bit/s. Waiting for e3: 2 commits, about 5 seconds.",
		"Waiting for e1: 200.0 KiB of 1 file, about 20 minutes",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in %s", want, got)
		}
	}
	if got := siteFindings(api.Sites{}); len(got) > 0 {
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
		if got := neighborFinding(&p, behindSlowLine, fileStates{}); got.Level != api.LevelOK || got.Do != "" || got.LastError != "" {
			t.Errorf("%+v", got)
		}
	}
	if got := stallFindings(h); len(got) > 0 {
		t.Errorf("files that are crossing: %+v", got)
	}

	h = health(3 * time.Hour)
	allowForLines(h, twoSites(api.Backlog{}))
	if len(stallFindings(h)) != 1 || neighborFinding(&h.Peers[0], behindSlowLine, fileStates{}).Level != api.LevelAct {
		t.Errorf("the line excuses a standstill of hours: %+v", h)
	}
}

func TestStatementFindings(t *testing.T) {
	stated := func(name, node string, slow bool) api.Site {
		return api.Site{Name: name, Nodes: []string{node}, Slow: slow}
	}
	here := stated("town", "e1", false)
	for want, other := range map[string]api.Site{
		"[]": stated("village", "e2", true),
		"state no site: e2 start each with  --mesh-site NAME": {Nodes: []string{"e2"}, Inferred: []string{"e2"}, Slow: true},
		`the site "town": e1 on one side, e2 on the other`:    stated("town", "e2", true),
		`"town" (e1) and "Town" (e2) count as two sites`:      stated("Town", "e2", false),
	} {
		if got := fmt.Sprint(statementFindings(api.Sites{Sites: []api.Site{here, other}})); !strings.Contains(got, want) {
			t.Errorf("want %q in %s", want, got)
		}
	}
}

func TestFastLineNeedsNoLinkAndExcusesNoStall(t *testing.T) {
	sites := twoSites(api.Backlog{})
	sites.Sites[0].Name, sites.Sites[1].Name, sites.Sites[1].Slow = "town", "village", false
	relayed := cluster.PeerHealth{Health: mesh.Health{Name: "e4", State: mesh.StateAlive, Link: "down", Via: "e3"}}
	if got := neighborFinding(&relayed, placeOf("e4", sites), fileStates{}); got.Level != api.LevelOK || got.Do != "" {
		t.Errorf("%+v", got)
	}
	h := &cluster.Health{FilesStalled: 10 * time.Minute}
	if allowForLines(h, sites); h.FilesStalled == 0 {
		t.Error("the stall is excused")
	}
}

func TestVotersAtSmallerSite(t *testing.T) {
	sites := api.Sites{Sites: []api.Site{{Name: "town", Nodes: []string{"e1", "e2"}}, {Name: "village", Nodes: []string{"e3"}}}}
	for leader, want := range map[string]int{"e1": 0, "e3": 1, "": 0} {
		if got := voterFindings(sites, leader); len(got) != want {
			t.Errorf("%q leads: %+v", leader, got)
		}
	}
}

//go:build compat && nightly

package compat

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestCompatStuckQuorum: the last release removes the near voter before the far one, and git stops for good.
// After the upgrade, the remedy that doctor names brings it back.
//
//suite:lines
func TestCompatStuckQuorum(t *testing.T) {
	old := buildRelease(t, fourthRelease)
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	all := []*harness.Node{restartAs(w.Node("e1"), old.binary)}
	for _, host := range w.Hosts[1:] {
		all = append(all, restartAs(w.Node(host, "--join", w.IP("e1")+":8000"), old.binary))
	}
	harness.AwaitVoters(t, all[0], 3)
	all[0].MustPut("Home", "Welcome.\n")
	all[0].PushPage("Before", "Pushed before.\n")
	var status struct{ Voters []string }
	harness.NoError(t, all[0].Get("status", &status))
	far := all[slices.Index(w.Hosts, status.Voters[2])]
	near := slices.DeleteFunc(slices.Clone(all), func(n *harness.Node) bool { return n == far })
	far.Stop()
	const shape = "root tbf rate 8kbit burst 1540 limit 32k"
	w.Sh("tc -n %s qdisc add dev e0 %s", w.Namespace(far.Name), shape)
	w.Sh("tc -n %s qdisc add dev p%d %s", w.Namespace("sw"), slices.Index(all, far), shape)
	restartAs(far, old.binary)
	timing.Within(t, 3*time.Minute, "the leader is lost", func() error {
		return harness.Holds(fmt.Sprint(near[0].Log), "leadership lost while committing log")
	})

	for _, n := range all {
		restartAs(n, "")
	}
	near[1].MustPut("Meanwhile", "Saved without a leader.\n")
	remedy := near[0].AwaitFinding("ACT +git: .*cannot vote across a slow line: " + far.Name)
	harness.NoError(t, harness.Holds(remedy, "erwik network recover"))
	near[0].AsOperator("network", "recover")
	near[1].PushPage("After", "Pushed after.\n")
	texts := map[string]string{"Before": "Pushed before.\n", "Meanwhile": "Saved without a leader.\n", "After": "Pushed after.\n"}
	harness.AwaitSameMain(t, 3*time.Minute, texts, all...)
}

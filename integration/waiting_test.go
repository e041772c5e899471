package integration

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// pods describes the nodes of the Helm chart: each joins the first two, itself included.
func pods(t *testing.T, replicas int) (all []*harness.Node) {
	var joins []string
	for i := range replicas {
		n := harness.NewNode(t, fmt.Sprint("wiki-", i))
		n.Address = "127.0.0.1:" + harness.FreePort(t)
		if i < 2 {
			joins = append(joins, "--join", n.Address)
		}
		all = append(all, n)
	}
	for _, n := range all {
		n.Args = append([]string{"--advertise", n.Address}, joins...)
	}
	return all
}

func TestEmptyPodsFoundOneMesh(t *testing.T) {
	t.Parallel()
	for replicas := 1; replicas <= 3; replicas++ {
		t.Run(fmt.Sprint(replicas), func(t *testing.T) {
			t.Parallel()
			all := pods(t, replicas)
			for _, n := range all {
				n.Start()
			}
			for _, n := range all {
				n.AwaitReady().AwaitNodes(replicas)
			}
			all[replicas-1].PushFiles("Plan.md", "agreed\n")
			harness.AwaitSameMain(t, timing.Patience, map[string]string{"Plan": "agreed\n"}, all...)
			for _, n := range all {
				n.AwaitWell()
			}
		})
	}
}

// TestEmptyPodWaits starts the first pod with an empty volume while the other one, which has a closed wiki, is away.
func TestEmptyPodWaits(t *testing.T) {
	t.Parallel()
	all := pods(t, 2)
	empty, other := all[0], all[1]
	joins := other.Args
	other.Args = nil
	other.Start().AwaitReady().MustPut("Staff/Plan", "closed\n")
	token := other.AddUser("ann", "reader")
	other.Restrict("Staff", "users", "users")
	other.Stop()

	empty.Start()
	timing.Eventually(t, "several attempts to join", func() error { return harness.Holds(empty.Log, "retry_in=800ms") })
	if status, _, _ := empty.Do("GET", "/-/readyz", nil, nil); status != http.StatusServiceUnavailable {
		t.Errorf("readyz: status %d", status)
	}
	if _, status, _ := empty.Put("Staff/Plan", "mine"); status != http.StatusServiceUnavailable {
		t.Errorf("an anonymous save: status %d", status)
	}

	other.Start(joins...)
	empty.AwaitReady().AwaitStatus(http.StatusOK, "/Staff/Plan.md", token)
	if _, status, _ := empty.Put("Staff/Plan", "mine"); status != http.StatusUnauthorized {
		t.Errorf("an anonymous save after the join: status %d", status)
	}
	empty.MustPut("Open", "visitors edit again\n")
}

// TestPodsFoundWithoutTheirPeer starts two empty pods while the first one, which has the wiki, is away.
func TestPodsFoundWithoutTheirPeer(t *testing.T) {
	t.Parallel()
	all := pods(t, 3)
	away, empty := all[0], all[1:]
	away.Args = []string{"--advertise", away.Address}
	away.Start().AwaitReady().MustPut("Plan", "old\n")
	away.Stop()
	for _, n := range empty {
		n.Start()
	}
	for _, n := range empty {
		n.AwaitReady()
	}
	empty[0].MustPut("New", "x\n")
	empty[0].Stop()
	empty[0].Start()

	away.Start().AwaitBody("/New.md", "x")
	for _, n := range empty {
		n.AwaitBody("/Plan.md", "old")
		n.AwaitWell()
	}
	late := harness.NewNode(t, "late", "--join", away.Address, "--join", "127.0.0.1:"+harness.FreePort(t))
	late.Start().AwaitReady().AwaitWell() // it has found a wiki
}

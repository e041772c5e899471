package integration

import (
	"fmt"
	"net/http"
	"testing"
)

// pods describes the nodes of the Helm chart: each joins the first two, itself included.
func pods(t *testing.T, replicas int) (all []*node) {
	var joins []string
	for i := range replicas {
		n := newNode(t, fmt.Sprint("wiki-", i))
		n.address = "127.0.0.1:" + freePort(t)
		if i < 2 {
			joins = append(joins, "--join", n.address)
		}
		all = append(all, n)
	}
	for _, n := range all {
		n.args = append([]string{"--advertise", n.address}, joins...)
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
				n.start()
			}
			for _, n := range all {
				n.awaitReady().awaitNodes(replicas)
			}
			all[replicas-1].pushFiles("Plan.md", "agreed\n")
			sameMain(t, patience, map[string]string{"Plan": "agreed\n"}, all...)
			for _, n := range all {
				n.awaitWell()
			}
		})
	}
}

// TestEmptyPodWaits starts the first pod with an empty volume while the other one, which has a closed wiki, is away.
func TestEmptyPodWaits(t *testing.T) {
	t.Parallel()
	all := pods(t, 2)
	empty, other := all[0], all[1]
	joins := other.args
	other.args = nil
	other.start().awaitReady().mustPut("Staff/Plan", "closed\n")
	token := other.newReader("ann")
	other.restrict("Staff", "users", "users")
	other.stop()

	empty.start()
	eventually(t, "several attempts to join", func() error { return holds(empty.log, "retry_in=800ms") })
	if status, _, _ := empty.do("GET", "/-/readyz", nil, nil); status != http.StatusServiceUnavailable {
		t.Errorf("readyz: status %d", status)
	}
	if _, status, _ := empty.put("Staff/Plan", "mine"); status != http.StatusServiceUnavailable {
		t.Errorf("an anonymous save: status %d", status)
	}

	other.start(joins...)
	empty.awaitReady().awaitStatus(http.StatusOK, "/Staff/Plan.md", token)
	if _, status, _ := empty.put("Staff/Plan", "mine"); status != http.StatusUnauthorized {
		t.Errorf("an anonymous save after the join: status %d", status)
	}
	empty.mustPut("Open", "visitors edit again\n")
}

// TestPodsFoundWithoutTheirPeer starts two empty pods while the first one, which has the wiki, is away.
func TestPodsFoundWithoutTheirPeer(t *testing.T) {
	t.Parallel()
	all := pods(t, 3)
	away, empty := all[0], all[1:]
	away.args = []string{"--advertise", away.address}
	away.start().awaitReady().mustPut("Plan", "old\n")
	away.stop()
	for _, n := range empty {
		n.start()
	}
	finding := "ACT +join: empty nodes have founded .* " + away.address
	for _, n := range empty {
		n.awaitReady().awaitFinding(finding)
	}
	empty[0].mustPut("New", "x\n")
	empty[0].stop()
	empty[0].start().awaitFinding(finding)

	away.start()
	for _, n := range empty {
		n.awaitWell()
	}
	late := newNode(t, "late", "--join", away.address, "--join", "127.0.0.1:"+freePort(t))
	late.start().awaitReady().awaitWell() // it has found a wiki
}

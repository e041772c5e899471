package integration

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// banLimit is in what time every connected node must have shut a banned one out.
const banLimit = 5 * time.Second

// nodeNames returns the nodes that a node lists.
func nodeNames(n *harness.Node) (names []string, err error) {
	var list []struct{ Name string }
	err = n.Get("network/nodes", &list)
	for _, item := range list {
		names = append(names, item.Name)
	}
	return names, err
}

// TestBan: three processes, one is banned by another that is not its sponsor.
//
//suite:timing
func TestBan(t *testing.T) {
	t.Parallel()
	e1 := harness.NewNode(t, "e1").Start().AwaitReady()
	e2 := harness.NewNode(t, "e2", "--join", e1.Address).Start().AwaitReady()
	e3 := harness.NewNode(t, "e3", "--join", e1.Address).Start().AwaitReady()
	for _, n := range []*harness.Node{e1, e2, e3} {
		n.AwaitNodes(3)
		n.MustPut("Of "+n.Name, "before")
	}
	harness.AwaitEqual(t, e1, e2, e3)
	url := "http://" + e2.Address
	if out, err := harness.Run("network", "ban", "e2", "--node", url, "--data", e2.Dir); harness.ExitStatus(err) != 1 || !strings.Contains(out, "can't ban itself") {
		t.Errorf("e2 bans itself: %v %s", err, out)
	}
	if out, err := harness.Run("network", "ban", "e9", "--node", url, "--data", e2.Dir); harness.ExitStatus(err) != 1 || !strings.Contains(out, "network nodes") {
		t.Errorf("a node that is not there: %v %s", err, out)
	}
	if out, err := harness.Run("network", "ban", "e3", "--node", url, "--data", e3.Dir); harness.ExitStatus(err) != 1 {
		t.Errorf("with another node's key: %v %s", err, out)
	}
	began := time.Now()
	if out, err := harness.Run("network", "ban", "e3", "--node", url, "--data", e2.Dir); err != nil || !strings.Contains(out, "banned e3") {
		t.Fatalf("ban: %v %s", err, out)
	}
	gone := func(n *harness.Node) error {
		names, err := nodeNames(n)
		if err == nil && (len(names) != 2 || strings.Contains(strings.Join(names, " "), "e3")) {
			err = fmt.Errorf("%s lists %v", n.Name, names)
		}
		return err
	}
	for _, n := range []*harness.Node{e1, e2} {
		timing.Eventually(t, "e3 is gone from "+n.Name, func() error { return gone(n) })
	}
	timing.Target(t, "gone from both", time.Since(began), banLimit)
	e3.MustPut("After", "the ban")
	e3.MustPut("Of e1", "taken over")
	e2.MustPut("Of e2 too", "the others go on")
	harness.AwaitEqual(t, e1, e2)
	// It comes back with a token of the node that did not ban it.
	e3.Stop()
	token, err := exec.Command(harness.Binary(), "token", "--data", e1.Dir).Output()
	if err != nil {
		t.Fatal(err)
	}
	e3.Start("--join", e1.Address, "--token", strings.TrimSpace(string(token)))
	timing.Eventually(t, "a clear refusal", func() error {
		if !strings.Contains(e3.Log.String(), "this node is banned from the mesh") {
			return fmt.Errorf("it says: %.2000s", e3.Log)
		}
		return nil
	})
	check := func() {
		t.Helper()
		for _, n := range []*harness.Node{e1, e2} {
			if err := gone(n); err != nil {
				t.Error(err)
			}
			if p, err := n.Page("After"); err == nil {
				t.Errorf("%s shows a save after the ban: %+v", n.Name, p)
			}
			out, err := harness.Run("network", "bans", "--json", "--node", "http://"+n.Address)
			var bans []struct{ Name, By, Void string }
			if err != nil || json.Unmarshal([]byte(out), &bans) != nil || len(bans) != 1 || bans[0].Name != "e3" || bans[0].Void != "" {
				t.Errorf("%s: bans: %v %s", n.Name, err, out)
			}
		}
	}
	check()
	e1.Stop()
	e2.Stop()
	e1.Start().AwaitReady()
	e2.Start().AwaitReady()
	e2.MustPut("After the restart", "still two")
	harness.AwaitEqual(t, e1, e2)
	check()
	if p, err := e1.Page("Of e3"); err != nil || p.Text != "before" {
		t.Errorf("what it saved before the ban: %+v, %v", p, err)
	}
	if p, err := e1.Page("Of e1"); err != nil || p.Text != "before" {
		t.Errorf("a page that it took over: %+v, %v", p, err)
	}
	// The founder takes the ban back. The node returns by itself, with its hidden saves.
	if out, err := harness.Run("network", "unban", "e3", "--node", "http://"+e1.Address, "--data", e1.Dir); err != nil {
		t.Fatalf("unban: %v %s", err, out)
	}
	harness.AwaitEqual(t, e1, e2, e3)
	for _, n := range []*harness.Node{e1, e2} {
		n.AwaitNodes(3)
		if p, err := n.Page("After"); err != nil || p.Text != "the ban" {
			t.Errorf("%s: a save from the time of the ban: %+v, %v", n.Name, p, err)
		}
	}
}

//go:build network

package network

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestMainInPartition splits five nodes while both sides edit. Main moves on the larger side only, and has
// all edits afterwards. A clone from the smaller side goes on without a conflict.
func TestMainInPartition(t *testing.T) {
	hosts := []string{"e1", "e2", "e3", "e4", "e5"}
	w := harness.NewNetwork(t, hosts...)
	var all []*harness.Node
	for i, host := range hosts {
		n := w.Node(host)
		if i > 0 {
			n.Args = append(n.Args, "--join", w.IP("e1")+":8000")
		}
		all = append(all, n.Start().AwaitReady())
	}
	t.Logf("five voters after %s", harness.AwaitVoters(t, all[0], 5))
	t.Parallel() // only now: voters are chosen by latency, which the start of other tests would distort
	texts := map[string]string{"Home": "before\n"}
	all[0].MustPut("Home", texts["Home"])
	harness.AwaitSameMain(t, timing.Patience, texts, all...)
	few, most := all[:2], all[2:]
	for _, a := range few {
		for _, b := range most {
			w.Cut(a.Name, b.Name)
		}
	}
	before, err := few[0].Tip()
	if err != nil {
		t.Fatal(err)
	}
	for i := range 100 {
		timing.Pause(100 * time.Millisecond)                        // the pace of people
		for k, n := range []*harness.Node{few[i%2], most[i%20%3]} { // one node for each page, so that nothing conflicts
			page, text := fmt.Sprintf("Side%d-%d", k, i%20), fmt.Sprintf("text %d\n", i)
			n.MustPut(page, text)
			texts[page] = text
		}
	}
	clone := filepath.Join(t.TempDir(), "clone")
	if out, err := few[0].Git("/", "clone", "-q", few[0].GitURL(), clone); err != nil {
		t.Fatalf("clone from the smaller side: %v\n%s", err, out)
	}
	if now, _ := few[0].Tip(); now != before {
		t.Errorf("main has moved on the smaller side: %s, then %s", before, now)
	}
	os.WriteFile(filepath.Join(clone, "Pushed.md"), []byte("x\n"), 0o644)
	harness.Git(t, clone, "add", ".")
	harness.Git(t, clone, "commit", "-q", "-m", "x")
	if out, err := few[0].Git(clone, "push", few[0].GitURL(), "main"); err == nil || !strings.Contains(out, "can't be reached") {
		t.Errorf("a push without a majority: %v\n%s", err, out)
	}
	harness.Git(t, clone, "reset", "-q", "--hard", "HEAD~1")
	if now, _ := most[0].Tip(); now == before {
		t.Errorf("main does not move on the larger side")
	}
	for _, a := range few {
		for _, b := range most {
			w.Heal(a.Name, b.Name)
		}
	}
	t.Logf("all edits are on one main %s after healing", harness.AwaitSameMain(t, timing.Patience, texts, all...))
	if out, err := few[1].Git(clone, "pull", "--ff-only", few[1].GitURL(), "main"); err != nil {
		t.Errorf("pull: %v\n%s", err, out)
	}
}

// TestBanOnMain bans a node whose edits are on main already, though the banning node did not have them. They
// disappear from main, on every node.
func TestBanOnMain(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	var all []*harness.Node
	for _, host := range w.Hosts {
		all = append(all, w.Node(host, "--join", w.IP("e1")+":8000"))
	}
	all[0].Args = nil
	for _, n := range all {
		n.Start().AwaitReady()
	}
	harness.AwaitVoters(t, all[0], 3)
	all[2].MustPut("Good", "good\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Good": "good\n"}, all...)
	w.Cut("e1", "e2")
	w.Cut("e1", "e3")
	all[2].MustPut("Bad", "bad\n")
	all[2].MustPut("Good", "worse\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Bad": "bad\n", "Good": "worse\n"}, all[1:]...)
	ban := exec.Command("ip", "netns", "exec", all[0].Namespace, harness.Binary(), "network", "ban", "e3", "--node", "http://"+all[0].Address, "--data", all[0].Dir)
	if out, err := ban.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	w.Heal("e1", "e2")
	t.Logf("main is without its edits after %s", harness.AwaitSameMain(t, timing.Patience, map[string]string{"Good": "good\n"}, all[:2]...))
	timing.Eventually(t, "the page is gone", func() error {
		dir := t.TempDir()
		if out, err := all[1].Git(dir, "clone", "-q", all[1].GitURL(), "c"); err != nil {
			return fmt.Errorf("%s: %w", out, err)
		}
		if _, err := os.Stat(filepath.Join(dir, "c", "Bad.md")); err == nil {
			return fmt.Errorf("it is still there")
		}
		return nil
	})
}

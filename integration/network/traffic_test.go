//go:build network && nightly

package network

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// decisionBytes is the cost of a decision about the git branch main on a link. There is one in 4 s, at most.
const decisionBytes = 1200

// TestTraffic counts what a link of two nodes carries: idle, and for edits of
// one line of a page of 4 KB. Its limits are twice the idle bar, and three times the one for edits: a
// machine under load sends acknowledgements of their own.
//
//suite:idle
func TestTraffic(t *testing.T) {
	w := harness.NewNetwork(t, "e1", "e2")
	for _, host := range []string{"e1", "e2", "sw"} { // the kernel's own chatter is not the mesh's
		w.Sh("ip netns exec %s sysctl -qw net.ipv6.conf.all.disable_ipv6=1", w.Namespace(host))
	}
	e1 := w.Node("e1").Start().AwaitReady()
	e2 := w.Node("e2", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e1.AwaitNodes(2)
	e2.AwaitNodes(2)
	lines := make([]string, 80)
	for i := range lines {
		lines[i] = fmt.Sprintf("line %d: the mill stands where the river bends", i)
	}
	put := func(i int) {
		t.Helper()
		lines[(7*i)%len(lines)] = fmt.Sprintf("line %d: in edit %d the mill was moved up", (7*i)%len(lines), i)
		s := e1.MustPut("Page", strings.Join(lines, "\n")+"\n")
		timing.Eventually(t, "the edit on e2", func() error {
			p, err := e2.Page("Page")
			if err == nil && (len(p.Heads) != 1 || p.Heads[0] != s.Commit) {
				err = fmt.Errorf("e2 has %v", p.Heads)
			}
			return err
		})
	}
	put(0)
	timing.Pause(20 * time.Second) // what the start has left over
	idle := func(span time.Duration) float64 {
		before, begin := w.Traffic("e1"), time.Now()
		timing.Pause(span)
		return float64(w.Traffic("e1")-before) / time.Since(begin).Seconds()
	}
	rate := idle(30 * time.Second)
	const edits = 15
	decisions := func() int {
		var s struct{ Cut int }
		if err := e1.Get("status", &s); err != nil {
			t.Fatal(err)
		}
		return s.Cut
	}
	earlier := decisions()
	before, begin := w.Traffic("e1"), time.Now()
	for i := range edits {
		put(i + 1)
		timing.Pause(2 * time.Second)
	}
	timing.Pause(3 * time.Second)
	made := decisions() - earlier
	each := (float64(w.Traffic("e1")-before-made*decisionBytes) - rate*time.Since(begin).Seconds()) / edits
	t.Logf("idle: %.1f bytes of IP a second (bar 60); a one-line edit of a page of 4 KB: %.0f bytes (bar 700), and %d decisions about main", rate, each, made)
	if rate > 2*60 || each > 3*700 {
		t.Error("that is more than twice the idle bar, or three times the one for edits")
	}
}

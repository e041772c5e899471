//go:build network && nightly

package network

import (
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestIdleSlowLink lets a link of 2,000 bit/s rest: it carries next to nothing,
// and nothing reconnects. ERWIK_IDLE_MINUTES sets for how long.
//
//suite:idle
func TestIdleSlowLink(t *testing.T) {
	t.Parallel() // it waits for a slow link most of the time
	minutes := 2
	if v, err := strconv.Atoi(os.Getenv("ERWIK_IDLE_MINUTES")); err == nil {
		minutes = v
	}
	w := harness.NewNetwork(t, "e1", "e2")
	for _, host := range []string{"e1", "e2", "sw"} { // the kernel's own chatter is not the mesh's
		w.Sh("ip netns exec %s sysctl -qw net.ipv6.conf.all.disable_ipv6=1", w.Namespace(host))
	}
	w.Throttle("e1", "e2", "2kbit")
	e1 := w.Node("e1").Start().AwaitReady()
	e2 := w.Node("e2", "--join", w.IP("e1")+":8000").Start()
	timing.Within(t, 4*timing.Patience, "the join over 2,000 bit/s", func() error { return readyNow(e2) })
	e1.AwaitNodes(2)
	e2.AwaitNodes(2)
	timing.Within(t, 2*timing.Patience, "the link is up", func() error { return linked([]*harness.Node{e1, e2}) })
	timing.Pause(75 * time.Second) // what the start has left over
	connections := func() (list []string) {
		for _, line := range strings.Split(w.Sh("ip netns exec %s ss -Htn state established src %s", w.Namespace("e1"), w.IP("e1")), "\n") {
			if f := strings.Fields(line); len(f) >= 4 {
				list = append(list, f[2]+" "+f[3])
			}
		}
		slices.Sort(list)
		return list
	}
	held, before, begin := connections(), w.Traffic("e1"), time.Now()
	timing.Pause(time.Duration(minutes) * time.Minute)
	rate := float64(w.Traffic("e1")-before) / time.Since(begin).Seconds()
	t.Logf("idle for %d minutes at 2,000 bit/s: %.1f bytes of IP a second, both directions together (bar 30); connections %v", minutes, rate, held)
	if rate > 2*30 {
		t.Error("that is more than twice the bar")
	}
	if now := connections(); len(held) == 0 || !slices.Equal(now, held) {
		t.Errorf("connections changed: %v, then %v", held, now)
	}
	nobodyDead(t, []*harness.Node{e1, e2})
	wantGit(t, "", e1, e2)
}

var errNotReady = errors.New("not ready")

// readyNow is nil when the node says that it is ready.
func readyNow(n *harness.Node) error {
	s, err := n.Status()
	if err == nil && !s.Ready {
		err = errNotReady
	}
	return err
}

//go:build network && nightly

package network

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestChaosBehindLine is TestChaos with a line of 2,000 bit/s, at which the nodes form two sites and one link crosses.
// The work is more than such a line carries, so the guarantees are checked when it is fast again.
//
//suite:chaos
func TestChaosBehindLine(t *testing.T) {
	t.Parallel()
	seed := chaosSeed(t)
	t.Logf("ERWIK_CHAOS_SEED=%d", seed)
	c, random := newChaos(t, harness.Binary()), rand.New(rand.NewPCG(seed, 0))
	c.leisure = 5
	c.sites.restartBehindLine(1540)
	t.Logf("saves crossed %v after the start", c.sites.bothWays(linePatience).Round(time.Second))
	c.sites.awaitOneLink(linePatience)
	before := c.sites.line.carried()
	stop := c.work(seed)
	c.breakAll(random, 10*time.Second)
	c.breakAll(random, 17*time.Second)
	after := c.sites.line.carried()
	t.Logf("the line has carried %d and %d bytes", after[0]-before[0], after[1]-before[1])
	c.widenLine()
	for _, n := range c.sites.far { // or they would take up to 20 minutes to notice
		n.Stop()
		n.Start().AwaitReady()
	}
	c.restore(c.nodes[2])
	stop()
	timing.Within(t, 2*timing.Patience, "all guarantees hold", c.check)
	wantGit(t, c.token, c.nodes...)
}

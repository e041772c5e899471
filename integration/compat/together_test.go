//go:build compat

package compat

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

//suite:long
func TestCompatTogether(t *testing.T) {
	t.Parallel()
	withReleases(t, checkTogetherShutsOut, fourthRelease)
}

// checkTogetherShutsOut: the old release holds writing together back, and cannot return once that is switched on.
func checkTogetherShutsOut(t *testing.T, old release) {
	a := harness.NewNode(t, "a")
	a.Binary = old.binary
	a.Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address).Start().AwaitReady()
	a.MustPut("Notes", "stays\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Notes": "stays\n"}, a, b)
	b.WantRefusal("can write together there: a", "together", "enable")
	b.AwaitOutput("hold it back: a", "together")
	a.Stop()
	a.Binary = ""
	a.Start().AwaitReady()
	b.AwaitOutput("switched on", "together", "enable")
	a.AwaitOutput("switched on", "together")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Notes": "stays\n"}, a, b)
	wantShutOut(t, old, a, b)
}

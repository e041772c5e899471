//go:build compat

package compat

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

//suite:long
func TestCompatErase(t *testing.T) {
	t.Parallel()
	withReleases(t, checkEraseShutsOut, fourthRelease)
}

// checkEraseShutsOut: the old release holds the first erasure back, and a preview leaves the way back open.
func checkEraseShutsOut(t *testing.T, old release) {
	a := harness.NewNode(t, "a")
	a.Binary = old.binary
	a.Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address).Start().AwaitReady()
	a.MustPut("Secret", "wrong\n")
	a.MustPut("Other", "stays\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Secret": "wrong\n"}, a, b)
	b.WantRefusal("erwik network forget a", "erase", "page", "Secret", "--yes")
	b.WantRefusal("add --yes", "erase", "page", "Secret")
	for _, binary := range []string{old.binary, ""} {
		for _, n := range []*harness.Node{a, b} {
			n.Stop()
			n.Binary = binary
			n.Start().AwaitReady()
		}
	}
	b.AwaitOutput("has begun", "erase", "page", "Secret", "--yes")
	b.AwaitOutput(`"done": true`, "erase", "ls", "--json")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Other": "stays\n"}, a, b)
	wantShutOut(t, old, a, b)
}

//go:build network

package network

import (
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestReadmeShowsTheDetour: in the mesh of the compose file, the README's command needs neither a save nor a credential.
//
//suite:triangle
func TestReadmeShowsTheDetour(t *testing.T) {
	t.Parallel()
	readme := string(harness.ContentOf(t, "../../README.md"))
	example := regexp.MustCompile("--wait\nbin/erwik (.+)\n```\n\n```\n(?:.+\n)*?(e3  e2 → e3)").FindStringSubmatch(readme)
	if example == nil {
		t.Fatal("the README has no such example")
	}
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	w.Throttle("e1", "e3", "2kbit")
	e1 := w.Node("e1").Start().AwaitReady()
	w.Node("e2", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	w.Node("e3", "--join", w.IP("e2")+":8000").Start().AwaitReady()
	timing.Eventually(t, "the route through e2", func() error {
		return harness.Holds(e1.Command(strings.Fields(example[1])...), example[2])
	})
}

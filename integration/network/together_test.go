//go:build network

package network

import (
	"context"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/coedit/coedittest"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestTogetherAcrossSlowLine: somebody behind 2,000 bit/s joins a session, types beside another writer, and saves.
func TestTogetherAcrossSlowLine(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "town", "village")
	town := w.Node("town", "--mesh-site", "town").Start().AwaitReady()
	village := w.Node("village", "--mesh-site", "village", "--join", w.IP("town")+":8000").Start().AwaitReady()
	saved := town.MustPut("Notes", "Minutes:")
	harness.AwaitEqual(t, town, village)
	w.Throttle("town", "village", "2kbit")

	ctx, cancel := context.WithTimeout(t.Context(), 3*timing.Patience)
	defer cancel()
	ann, err := coedittest.Browser{Client: town.Client, URL: "http://" + town.Address, Name: "Ann"}.Begin(ctx, "Notes", saved.Commit)
	harness.NoError(t, err)
	defer ann.Close()
	var bob *coedittest.Tab
	timing.Eventually(t, "Bob joins", func() (err error) {
		bob, err = coedittest.Browser{Client: village.Client, URL: "http://" + village.Address, Name: "Bob"}.Join(ctx, "Notes")
		return err
	})
	defer bob.Close()
	for _, word := range []string{" one", " two", " three"} {
		harness.NoError(t, ann.Type(ctx, 0, "!"), bob.Type(ctx, -1, word))
	}
	problem, err := bob.Command(ctx, "save")
	harness.NoError(t, err, harness.Same(problem, ""), harness.Same(bob.Text(), "!!!Minutes: one two three"))
	village.AwaitBody("/Notes.md", bob.Text())
}

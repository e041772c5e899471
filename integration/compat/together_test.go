//go:build compat

package compat

import (
	"context"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/coedit/coedittest"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestCompatMixedSession: whichever release hosts a session, its writers at both have one text.
func TestCompatMixedSession(t *testing.T) {
	t.Parallel()
	withReleases(t, checkMixedSession, supportedReleases...)
}

func checkMixedSession(t *testing.T, r release) {
	old := harness.NewNode(t, "old")
	old.Binary = r.binary
	old.Start().AwaitReady()
	current := harness.NewNode(t, "current", "--join", old.Address).Start().AwaitReady()
	old.AwaitOperator("together", "enable")
	correctAtOnce(t, current, old)
	correctAtOnce(t, old, current)
}

// correctAtOnce has a writer at each node make the same correction, before they hear of the other's.
func correctAtOnce(t *testing.T, host, follower *harness.Node) {
	ctx, cancel := context.WithTimeout(t.Context(), timing.Patience)
	defer cancel()
	const want = "Fee: 45!"
	page := "At-" + host.Name
	ann, err := browserAt(host, "", "Ann").Begin(ctx, page, host.MustPut(page, "Fee: 40").Commit)
	harness.NoError(t, err)
	defer ann.Close()
	var bob *coedittest.Tab
	timing.Eventually(t, "Bob joins", func() (err error) {
		bob, err = browserAt(follower, "", "Bob").Join(ctx, page)
		return err
	})
	defer bob.Close()
	harness.NoError(t, bob.Type(ctx, -1, "!"))
	change := map[string]any{"ticket": bob.State().Ticket, "seq": 2, "changes": [][3]any{{6, 7, "5"}}}
	harness.NoError(t, ann.Replace(ctx, 6, 1, "5"))
	_, err = coedittest.Post[struct{}](ctx, browserAt(follower, "", "Bob"), "changes", change)
	harness.NoError(t, err)
	for _, tab := range []*coedittest.Tab{ann, bob} {
		harness.NoError(t, tab.Await(ctx, func() bool { return tab.State().Entries == 3 && tab.Text() == want }))
	}
	problem, err := bob.Command(ctx, "save")
	harness.NoError(t, err, harness.Same(problem, ""))
	follower.AwaitBody("/"+page+".md", want)
}

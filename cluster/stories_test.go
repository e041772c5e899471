package cluster

import (
	"crypto/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// TestStoryHasNoticesAndSources: sender and receiver show a notice by names. Neighbors are not sent that.
func TestStoryHasNoticesAndSources(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a := start(t, "a")
		b := start(t, "b", a.address())
		timing.Pause(5 * time.Second) // of the bubble: during the join, a comparison would bring the commit without a notice
		var long strings.Builder
		for long.Len() < 4*mesh.MaxContent {
			long.WriteString(rand.Text())
		}
		c := save(t, a.cfg.Store, "Long.md", long.String())
		awaitEqual(t, a, b)

		sent, _ := a.Topology().Story(c.Hash)
		received, _ := b.Topology().Story(c.Hash)
		for _, notices := range [][]api.CommitNotice{sent.Notices, received.Notices} {
			if len(notices) != 1 || notices[0].From != "a" || notices[0].To != "b" || notices[0].Inline || !slices.Equal(notices[0].Exclude, []string{"a", "b"}) {
				t.Fatalf("notices %+v", notices)
			}
		}
		if sent.Notices[0].Checksum != received.Notices[0].Checksum {
			t.Errorf("sent %+v, received %+v", sent.Notices, received.Notices)
		}
		if len(sent.Sources) != 0 || len(received.Sources) != 1 || received.Sources[0].Node != "a" || received.Sources[0].Predicted <= 0 {
			t.Errorf("sources of a: %+v, of b: %+v", sent.Sources, received.Sources)
		}
		told, err := a.askStories(t.Context(), b.self, []storage.Hash{c.Hash})
		if err != nil || len(told[0].Hops) != 1 || told[0].Notices != nil || told[0].Sources != nil {
			t.Errorf("b tells its neighbor %+v, %v", told, err)
		}
	})
}

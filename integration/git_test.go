package integration

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestMainAfterKills kills the leader again and again while people edit. All nodes then have
// one history with every acknowledged save.
func TestMainAfterKills(t *testing.T) {
	all := harness.Mesh(t, "e1", "e2", "e3")
	for i, n := range all {
		n.Args = []string{"--join", all[(i+1)%3].Address}
	}
	t.Logf("three voters after %s", harness.AwaitVoters(t, all[0], 3))
	t.Parallel() // only now: voters are chosen by latency, which the start of other tests would distort
	var mu sync.Mutex
	texts := make(map[string]string)
	stop := make(chan struct{})
	var savers sync.WaitGroup
	for worker, n := range all {
		savers.Go(func() {
			tick := time.NewTicker(30 * time.Millisecond)
			defer tick.Stop()
			for i := 0; ; i++ {
				select {
				case <-stop:
					return
				case <-tick.C:
				}
				page, text := fmt.Sprintf("P%d-%d", worker, i%50), fmt.Sprintf("text %d\n", i)
				_, _, err := n.Put(page, text)
				mu.Lock()
				if texts[page] = text; err != nil {
					delete(texts, page) // it may have been saved all the same
				}
				mu.Unlock()
			}
		})
	}
	var elections []time.Duration
	for range testsize.Pick(t, 1, 4) {
		timing.Pause(5 * time.Second) // edits go on
		var s struct{ Leader string }
		timing.Eventually(t, "a leader", func() error {
			if err := all[0].Get("status", &s); err != nil || s.Leader == "" {
				return fmt.Errorf("%+v %w", s, err)
			}
			return nil
		})
		for i, n := range all {
			if n.Name != s.Leader {
				continue
			}
			n.Kill()
			other := all[(i+1)%3]
			elections = append(elections, timing.Eventually(t, "another leader", func() error {
				var now struct{ Leader string }
				if err := other.Get("status", &now); err != nil || now.Leader == "" || now.Leader == s.Leader {
					return fmt.Errorf("%+v %w", now, err)
				}
				return nil
			}))
			n.Start().AwaitReady()
		}
	}
	close(stop)
	savers.Wait()
	t.Logf("new leaders after %v", elections)
	t.Logf("all saves are on one main after %s", harness.AwaitSameMain(t, timing.Patience, texts, all...))
}

package integration

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestKillNine kills nodes of a mesh at random moments under load, over and
// over. No save that was acknowledged may be missing anywhere afterwards.
// ERWIK_KILLS sets how often.
//
//suite:kills
func TestKillNine(t *testing.T) {
	t.Parallel()
	const perMesh = 100 // each start reads all pages, so a mesh that kept growing would mostly be starting
	for left := testsize.Setting(t, "ERWIK_KILLS", testsize.Pick(t, 6, 60)); left > 0; left -= perMesh {
		seed := testsize.FirstSeed(t, 0) + left
		t.Run(fmt.Sprint(seed), func(t *testing.T) { killNine(t, uint64(seed), min(left, perMesh)) })
	}
}

func killNine(t *testing.T, seed uint64, cycles int) {
	all := harness.Mesh(t, "e1", "e2", "e3")
	for i, n := range all {
		n.Args = []string{"--join", all[(i+1)%3].Address}
	}
	rng := rand.New(rand.NewPCG(seed, 9))
	var mu sync.Mutex
	acked := make(map[string]string) // commit by page: each page is saved once
	targets := make(chan *harness.Node)
	var wg sync.WaitGroup
	for worker := range 6 {
		wg.Go(func() {
			i := 0
			for n := range targets {
				i++
				page := fmt.Sprintf("K-%d-%d", worker, i)
				s, _, err := n.Put(page, fmt.Sprintf("text %d\n", i))
				if err == nil {
					mu.Lock()
					acked[page] = s.Commit
					mu.Unlock()
				}
			}
		})
	}
	// save returns while its last saves are in flight. They are counted, not timed: a start takes longer
	// with each page, so saving throughout would make the wiki grow exponentially.
	save := func(count int, down ...int) {
		for i := range count {
			if !slices.Contains(down, i%3) {
				targets <- all[i%3]
			}
		}
	}
	for cycle := range cycles {
		victims := []int{rng.IntN(3)}
		if cycle%10 == 9 {
			victims = []int{0, 1, 2} // a power failure
		}
		save(10)
		timing.Pause(time.Duration(rng.IntN(200)) * time.Millisecond) // the last victim is catching up
		save(6 + rng.IntN(40))
		for _, v := range victims {
			all[v].Kill()
		}
		save(10, victims...)
		for _, v := range victims {
			all[v].Start()
		}
	}
	close(targets)
	wg.Wait()
	for _, n := range all {
		n.AwaitReady()
	}
	took := harness.AwaitEqual(t, all...)
	t.Logf("%d kills, %d acknowledged saves; equal digests %v after the last", cycles, len(acked), took.Round(time.Millisecond))
	if len(acked) < cycles {
		t.Errorf("only %d saves were acknowledged: was there any load?", len(acked))
	}
	begin := time.Now()
	for _, n := range all {
		wg.Go(func() {
			for page, commit := range acked {
				p, err := n.Page(page)
				if err != nil || len(p.Heads) != 1 || p.Heads[0] != commit {
					t.Errorf("%s: acknowledged save %s of %s: %+v, %v", n.Name, commit, page, p, err)
					return
				}
			}
		})
	}
	wg.Wait()
	t.Logf("each was looked up on each node, in %v", time.Since(begin).Round(time.Second))
}

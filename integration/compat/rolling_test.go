//go:build compat

package compat

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// workload saves, pushes and calls on each node in turn, except on the one that is restarting.
type workload struct {
	t     *testing.T
	clone string
	seats []*seat
	// Only run uses these, until it returns.
	texts  map[string]string // of acknowledged saves and pushes
	pushed []string          // acknowledged commits
}

type seat struct {
	*harness.Node
	inUse  sync.Mutex
	rounds atomic.Int64 // in which a save, a push and a call have all worked
}

func (w *workload) run(ctx context.Context) {
	for i := 0; ctx.Err() == nil && !w.t.Failed(); i++ {
		if s := w.seats[i%len(w.seats)]; s.inUse.TryLock() {
			w.round(s, i)
			s.inUse.Unlock()
		}
	}
}

// round demands that the save works. A push may be refused during an election, and a call while
// links come up.
func (w *workload) round(s *seat, i int) {
	name, text := fmt.Sprint("Saved-", i), fmt.Sprintln(i, harness.Prose(3000))
	if _, _, err := s.Put(name, text); err != nil {
		w.t.Errorf("save on %s: %v", s.Name, err)
		return
	}
	w.texts[name] = text
	status, body, err := s.Do("GET", "/-/call/echo/"+name, nil, nil)
	if err != nil || status < 500 && !strings.Contains(string(body), "GET /"+name) {
		w.t.Errorf("call on %s: status %d, %v: %s", s.Name, status, err, body)
	}
	if w.push(s.Node, fmt.Sprint("Pushed-", i)) && status == 200 {
		s.rounds.Add(1)
	}
}

func (w *workload) push(n *harness.Node, name string) bool {
	if err := os.WriteFile(filepath.Join(w.clone, name+".md"), []byte(name+"\n"), 0o644); err != nil {
		w.t.Error(err)
	}
	for _, args := range [][]string{{"add", "."}, {"commit", "-m", name}, {"pull", "--no-edit"}} {
		if out, err := n.Git(w.clone, args...); err != nil {
			w.t.Errorf("git %s at %s: %v: %s", args[0], n.Name, err, out)
		}
	}
	if _, err := n.Git(w.clone, "push"); err != nil {
		return false
	}
	commit, _ := harness.TryGit(w.clone, "rev-parse", "HEAD")
	w.texts[name], w.pushed = name+"\n", append(w.pushed, commit)
	return true
}

// awaitRounds waits until all the work has succeeded once more on each node.
func (w *workload) awaitRounds() {
	w.t.Helper()
	for _, s := range w.seats {
		s.rounds.Store(0)
	}
	for _, s := range w.seats {
		timing.Eventually(w.t, "a save, a push and a call on "+s.Name, func() error {
			if s.rounds.Load() == 0 {
				return fmt.Errorf("none; it runs %s", s.Executable())
			}
			return nil
		})
		for _, target := range w.seats {
			s.AwaitCall("at-"+target.Name, target.Name+" GET /")
		}
	}
}

// The shapes of a mesh of three.
const (
	allLinked     = false // and all vote
	founderRelays = true  // the other two cannot reach each other
)

// checkRollingUpgrade upgrades three nodes one by one under load, the founder last. Then it rolls the founder and
// another node back, and upgrades both again.
func checkRollingUpgrade(t *testing.T, old release, isRelayed bool) {
	network := harness.NewNetwork(t, "e1", "e2", "e3")
	if isRelayed {
		network.Cut("e2", "e3")
	}
	w := &workload{t: t, clone: t.TempDir(), texts: map[string]string{"First": "x\n"}}
	var all []*harness.Node
	for i, host := range network.Hosts {
		n := network.Node(host)
		if i > 0 {
			n.Args = []string{"--join", network.IP("e1") + ":8000"}
		}
		restartAs(n, old.binary).StartEcho(host)
		for _, service := range []string{"echo", "at-" + host} {
			n.Command("service", "register", service, "--address", ":9000", "--id", host)
		}
		all, w.seats = append(all, n), append(w.seats, &seat{Node: n})
	}
	if !isRelayed {
		harness.AwaitVoters(t, all[0], 3)
	}
	all[0].MustPut("First", "x\n")
	harness.AwaitSameMain(t, timing.Patience, w.texts, all...)
	if out, err := all[0].Git(w.clone, "clone", all[0].GitURL(), "."); err != nil { // the URL is the same in each namespace
		t.Fatalf("clone: %v: %s", err, out)
	}

	ctx, stop := context.WithCancel(t.Context())
	var working sync.WaitGroup
	defer working.Wait()
	defer stop()
	working.Go(func() { w.run(ctx) })
	w.awaitRounds()
	for _, step := range []struct {
		seat   int
		binary string
	}{{1, ""}, {2, ""}, {0, ""}, {0, old.binary}, {1, old.binary}, {1, ""}, {0, ""}} {
		s := w.seats[step.seat]
		s.inUse.Lock()
		restartAs(s.Node, step.binary).AwaitCall("echo", "e")
		s.inUse.Unlock()
		w.awaitRounds()
	}
	stop()
	working.Wait()

	harness.AwaitEqual(t, all...)
	harness.AwaitSameMain(t, timing.Patience, w.texts, all...)
	if out, err := all[0].Git(w.clone, "fetch"); err != nil {
		t.Fatalf("fetch: %v: %s", err, out)
	}
	if lost := harness.Git(t, w.clone, append([]string{"rev-list", "^origin/main"}, w.pushed...)...); lost != "" {
		t.Errorf("acknowledged pushes have left main:\n%s", lost)
	}
	wantNoAlarms(t, all...)
	t.Logf("%d saves and %d pushes", len(w.texts)-len(w.pushed), len(w.pushed))
}

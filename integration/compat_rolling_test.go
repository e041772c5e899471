//go:build compat

package integration

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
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
	*node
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
	name, text := fmt.Sprint("Saved-", i), fmt.Sprintln(i, prose(3000))
	if _, _, err := s.put(name, text); err != nil {
		w.t.Errorf("save on %s: %v", s.name, err)
		return
	}
	w.texts[name] = text
	status, body, err := s.do("GET", "/-/call/echo/"+name, nil, nil)
	if err != nil || status < 500 && !strings.Contains(string(body), "GET /"+name) {
		w.t.Errorf("call on %s: status %d, %v: %s", s.name, status, err, body)
	}
	if w.push(s.node, fmt.Sprint("Pushed-", i)) && status == 200 {
		s.rounds.Add(1)
	}
}

func (w *workload) push(n *node, name string) bool {
	if err := os.WriteFile(filepath.Join(w.clone, name+".md"), []byte(name+"\n"), 0o644); err != nil {
		w.t.Error(err)
	}
	for _, args := range [][]string{{"add", "."}, {"commit", "-m", name}, {"pull", "--no-edit"}} {
		if out, err := n.git(w.clone, args...); err != nil {
			w.t.Errorf("git %s at %s: %v: %s", args[0], n.name, err, out)
		}
	}
	if _, err := n.git(w.clone, "push"); err != nil {
		return false
	}
	commit, _ := tryGit(w.clone, "rev-parse", "HEAD")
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
		eventually(w.t, "a save, a push and a call on "+s.name, func() error {
			if s.rounds.Load() == 0 {
				return fmt.Errorf("none; it runs %s", s.executable())
			}
			return nil
		})
		for _, target := range w.seats {
			s.awaitCall("at-"+target.name, target.name+" GET /")
		}
	}
}

// checkRollingUpgrade upgrades three voters one by one under load, and then rolls one of them back.
func checkRollingUpgrade(t *testing.T, old release) {
	network := newNetwork(t, "e1", "e2", "e3")
	w := &workload{t: t, clone: t.TempDir(), texts: map[string]string{"First": "x\n"}}
	var all []*node
	for i, host := range network.hosts {
		n := network.node(host)
		if i > 0 {
			n.args = []string{"--join", network.ip("e1") + ":8000"}
		}
		n.restartAs(old.binary).program(host)
		for _, service := range []string{"echo", "at-" + host} {
			n.command("service", "register", service, "--address", ":9000", "--id", host)
		}
		all, w.seats = append(all, n), append(w.seats, &seat{node: n})
	}
	voting(t, all[0], 3)
	all[0].mustPut("First", "x\n")
	sameMain(t, patience, w.texts, all...)
	if out, err := all[0].git(w.clone, "clone", all[0].gitURL(), "."); err != nil { // the URL is the same in each namespace
		t.Fatalf("clone: %v: %s", err, out)
	}

	ctx, stop := context.WithCancel(t.Context())
	var working sync.WaitGroup
	defer working.Wait()
	defer stop()
	working.Go(func() { w.run(ctx) })
	w.awaitRounds()
	for i, binary := range []string{"", "", "", old.binary} {
		s := w.seats[i%len(w.seats)]
		s.inUse.Lock()
		s.restartAs(binary).awaitCall("echo", "e")
		s.inUse.Unlock()
		w.awaitRounds()
	}
	stop()
	working.Wait()

	awaitEqual(t, all...)
	sameMain(t, patience, w.texts, all...)
	if out, err := all[0].git(w.clone, "fetch"); err != nil {
		t.Fatalf("fetch: %v: %s", err, out)
	}
	if lost := git(t, w.clone, append([]string{"rev-list", "^origin/main"}, w.pushed...)...); lost != "" {
		t.Errorf("acknowledged pushes have left main:\n%s", lost)
	}
	wantNoAlarms(t, all...)
	t.Logf("%d saves and %d pushes", len(w.texts)-len(w.pushed), len(w.pushed))
}

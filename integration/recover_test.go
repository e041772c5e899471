package integration

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestRecoverMain loses two of three voters. The operator lets the last one decide alone, and the others may come back.
func TestRecoverMain(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2", "e3")
	for i, n := range all {
		n.Args = []string{"--join", all[(i+1)%3].Address}
	}
	harness.AwaitVoters(t, all[0], 3)
	texts := map[string]string{"Before": "before\n"}
	all[1].MustPut("Before", texts["Before"])
	harness.AwaitSameMain(t, timing.Patience, texts, all...)
	recover := func() (string, error) {
		return harness.Run("network", "recover", "--node", "http://"+all[0].Address, "--data", all[0].Dir)
	}
	if out, err := recover(); err == nil || !strings.Contains(out, "nothing is lost") {
		t.Errorf("recover without a loss: %v\n%s", err, out)
	}
	all[1].Kill()
	all[2].Kill()
	texts["After"] = "after\n"
	all[0].MustPut("After", texts["After"])
	timing.Eventually(t, "recover", func() error {
		out, err := recover()
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	t.Logf("git goes on after %s", harness.AwaitSameMain(t, timing.Patience, texts, all[0]))
	all[1].Start().AwaitReady()
	all[2].Start().AwaitReady()
	texts["Later"] = "later\n"
	all[2].MustPut("Later", texts["Later"])
	t.Logf("the others have the same history after %s", harness.AwaitSameMain(t, timing.Patience, texts, all...))
	harness.AwaitVoters(t, all[2], 3)
}

// TestRecoverTooEarly lets one voter decide alone, although the other two come back. The old quorum and the new one
// must not mix: main only grows, and still does after another restart.
func TestRecoverTooEarly(t *testing.T) {
	t.Parallel()
	for name, alone := range map[string]bool{"without a save": false, "with a save": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			recoverTooEarly(t, alone)
		})
	}
}

// recoverTooEarly does that. With alone, the voter saves a page before the others are back.
func recoverTooEarly(t *testing.T, alone bool) {
	all := harness.Mesh(t, "e1", "e2", "e3")
	for i, n := range all {
		n.Args = []string{"--join", all[(i+1)%3].Address}
	}
	harness.AwaitVoters(t, all[0], 3)
	texts := map[string]string{}
	save := func(n *harness.Node, page string) {
		texts[page] = page + "\n"
		n.MustPut(page, texts[page])
	}
	save(all[1], "First")
	harness.AwaitSameMain(t, timing.Patience, texts, all...)
	before, err := all[0].Tip()
	if err != nil {
		t.Fatal(err)
	}
	restart := func() {
		for _, n := range all {
			n.Kill()
		}
		all[0].Start().AwaitReady()
	}
	restart()
	recoverGit(t, all[0])
	if alone {
		save(all[0], "Alone")
	}
	for i := range 2 { // the next restart comes before all agree
		all[1].Start().AwaitReady()
		all[2].Start().AwaitReady()
		save(all[0], fmt.Sprint("Together", i))
		restart()
	}
	all[1].Start().AwaitReady()
	all[2].Start().AwaitReady()
	save(all[0], "Last")
	t.Logf("one main after %s, three voters after %s", harness.AwaitSameMain(t, timing.Patience, texts, all...), harness.AwaitVoters(t, all[2], 3))
	clone := filepath.Join(t.TempDir(), "clone")
	harness.Git(t, "/", "clone", "-q", all[2].GitURL(), clone)
	harness.Git(t, clone, "merge-base", "--is-ancestor", before, "main")
}

// TestMainAfterMistakes: operators restore old backups of voters, or begin a new quorum on two nodes. All nodes have one
// history afterwards, with all saves, and go on.
func TestMainAfterMistakes(t *testing.T) {
	t.Parallel()
	for name, mistake := range map[string]struct {
		nodes int
		make  func(t *testing.T, all []*harness.Node, save func(on *harness.Node))
	}{
		"two recoveries": {3, func(t *testing.T, all []*harness.Node, save func(*harness.Node)) {
			all[2].Kill()
			for range 3 {
				save(all[0])
			}
			all[1].Kill()
			recoverGit(t, all[0])
			save(all[0])
			all[0].Kill()
			all[2].Start().AwaitReady()
			recoverGit(t, all[2])
			save(all[2])
			all[0].Start().AwaitReady()
			all[1].Start().AwaitReady()
		}},
		"old backup of a voter": {3, func(t *testing.T, all []*harness.Node, save func(*harness.Node)) {
			all[2].Kill()
			back := keep(t, all[2])
			all[2].Start().AwaitReady()
			all[1].Kill()
			for range 6 {
				save(all[0])
			}
			all[0].Kill()
			all[2].Kill()
			back()
			all[1].Start().AwaitReady()
			all[2].Start().AwaitReady()
			for range 3 {
				save(all[1])
			}
			all[0].Start().AwaitReady()
		}},
		"old backup of the only voter": {2, func(t *testing.T, all []*harness.Node, save func(*harness.Node)) {
			all[0].Kill()
			back := keep(t, all[0])
			all[0].Start().AwaitReady()
			for range 3 {
				save(all[0])
			}
			all[0].Kill()
			back()
			all[0].Start().AwaitReady()
		}},
		"no votes on the only node": {1, func(t *testing.T, all []*harness.Node, save func(*harness.Node)) {
			all[0].Kill()
			if err := errors.Join(os.RemoveAll(filepath.Join(all[0].Dir, "quorum")), os.RemoveAll(filepath.Join(all[0].Dir, "git"))); err != nil {
				t.Fatal(err)
			}
			all[0].Start().AwaitReady()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := harness.Mesh(t, []string{"e1", "e2", "e3"}[:mistake.nodes]...)
			for i, n := range all[1:] {
				n.Args = []string{"--join", all[i].Address}
			}
			harness.AwaitVoters(t, all[0], mistake.nodes-1+mistake.nodes%2)
			texts := map[string]string{}
			save := func(on *harness.Node) { // returns when main has it
				page := fmt.Sprint("P", len(texts))
				texts[page] = page + "\n"
				on.MustPut(page, texts[page])
				harness.AwaitSameMain(t, timing.Patience, map[string]string{page: texts[page]}, on)
			}
			save(all[0])
			mistake.make(t, all, save)
			for _, n := range all {
				save(n)
			}
			t.Logf("one main after %s", harness.AwaitSameMain(t, timing.Patience, texts, all...))
		})
	}
}

// recoverGit lets a node decide about git alone, once the other voters are missed.
func recoverGit(t *testing.T, n *harness.Node) {
	t.Helper()
	timing.Eventually(t, "recover", func() error {
		out, err := harness.Run("network", "recover", "--node", "http://"+n.Address, "--data", n.Dir)
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}

// keep copies the data of a stopped node, and returns a function that puts the copy back.
func keep(t *testing.T, n *harness.Node) (back func()) {
	t.Helper()
	copied := filepath.Join(t.TempDir(), "copy")
	if err := os.CopyFS(copied, os.DirFS(n.Dir)); err != nil {
		t.Fatal(err)
	}
	return func() {
		if err := errors.Join(os.RemoveAll(n.Dir), os.CopyFS(n.Dir, os.DirFS(copied))); err != nil {
			t.Fatal(err)
		}
	}
}

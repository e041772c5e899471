package integration

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestRecoverMain loses two of three voters. The operator lets the last one decide alone, and the others may come back.
func TestRecoverMain(t *testing.T) {
	t.Parallel()
	all := mesh(t, "e1", "e2", "e3")
	for i, n := range all {
		n.args = []string{"--join", all[(i+1)%3].address}
	}
	voting(t, all[0], 3)
	texts := map[string]string{"Before": "before\n"}
	all[1].mustPut("Before", texts["Before"])
	sameMain(t, patience, texts, all...)
	recover := func() (string, error) {
		return run("network", "recover", "--node", "http://"+all[0].address, "--data", all[0].dir)
	}
	if out, err := recover(); err == nil || !strings.Contains(out, "nothing is lost") {
		t.Errorf("recover without a loss: %v\n%s", err, out)
	}
	all[1].kill()
	all[2].kill()
	texts["After"] = "after\n"
	all[0].mustPut("After", texts["After"])
	eventually(t, "recover", func() error {
		out, err := recover()
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	t.Logf("git goes on after %s", sameMain(t, patience, texts, all[0]))
	all[1].start().awaitReady()
	all[2].start().awaitReady()
	texts["Later"] = "later\n"
	all[2].mustPut("Later", texts["Later"])
	t.Logf("the others have the same history after %s", sameMain(t, patience, texts, all...))
	voting(t, all[2], 3)
}

// TestRecoverTooEarly lets one voter decide alone, although the other two come back. The old quorum and the new one
// must not mix: main only grows, and still does after another restart.
func TestRecoverTooEarly(t *testing.T) {
	for name, alone := range map[string]bool{"without a save": false, "with a save": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			recoverTooEarly(t, alone)
		})
	}
}

// recoverTooEarly does that. With alone, the voter saves a page before the others are back.
func recoverTooEarly(t *testing.T, alone bool) {
	all := mesh(t, "e1", "e2", "e3")
	for i, n := range all {
		n.args = []string{"--join", all[(i+1)%3].address}
	}
	voting(t, all[0], 3)
	texts := map[string]string{}
	save := func(n *node, page string) {
		texts[page] = page + "\n"
		n.mustPut(page, texts[page])
	}
	save(all[1], "First")
	sameMain(t, patience, texts, all...)
	before, err := all[0].tip()
	if err != nil {
		t.Fatal(err)
	}
	restart := func() {
		for _, n := range all {
			n.kill()
		}
		all[0].start().awaitReady()
	}
	restart()
	recoverGit(t, all[0])
	if alone {
		save(all[0], "Alone")
	}
	for i := range 2 { // the next restart comes before all agree
		all[1].start().awaitReady()
		all[2].start().awaitReady()
		save(all[0], fmt.Sprint("Together", i))
		restart()
	}
	all[1].start().awaitReady()
	all[2].start().awaitReady()
	save(all[0], "Last")
	t.Logf("one main after %s, three voters after %s", sameMain(t, patience, texts, all...), voting(t, all[2], 3))
	clone := filepath.Join(t.TempDir(), "clone")
	git(t, "/", "clone", "-q", all[2].gitURL(), clone)
	git(t, clone, "merge-base", "--is-ancestor", before, "main")
}

// TestMainAfterMistakes: operators restore old backups of voters, or begin a new quorum on two nodes. All nodes have one
// history afterwards, with all saves, and go on.
func TestMainAfterMistakes(t *testing.T) {
	for name, mistake := range map[string]struct {
		nodes int
		make  func(t *testing.T, all []*node, save func(on *node))
	}{
		"two recoveries": {3, func(t *testing.T, all []*node, save func(*node)) {
			all[2].kill()
			for range 3 {
				save(all[0])
			}
			all[1].kill()
			recoverGit(t, all[0])
			save(all[0])
			all[0].kill()
			all[2].start().awaitReady()
			recoverGit(t, all[2])
			save(all[2])
			all[0].start().awaitReady()
			all[1].start().awaitReady()
		}},
		"old backup of a voter": {3, func(t *testing.T, all []*node, save func(*node)) {
			all[2].kill()
			back := keep(t, all[2])
			all[2].start().awaitReady()
			all[1].kill()
			for range 6 {
				save(all[0])
			}
			all[0].kill()
			all[2].kill()
			back()
			all[1].start().awaitReady()
			all[2].start().awaitReady()
			for range 3 {
				save(all[1])
			}
			all[0].start().awaitReady()
		}},
		"old backup of the only voter": {2, func(t *testing.T, all []*node, save func(*node)) {
			all[0].kill()
			back := keep(t, all[0])
			all[0].start().awaitReady()
			for range 3 {
				save(all[0])
			}
			all[0].kill()
			back()
			all[0].start().awaitReady()
		}},
		"no votes on the only node": {1, func(t *testing.T, all []*node, save func(*node)) {
			all[0].kill()
			if err := errors.Join(os.RemoveAll(filepath.Join(all[0].dir, "quorum")), os.RemoveAll(filepath.Join(all[0].dir, "git"))); err != nil {
				t.Fatal(err)
			}
			all[0].start().awaitReady()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := mesh(t, []string{"e1", "e2", "e3"}[:mistake.nodes]...)
			for i, n := range all[1:] {
				n.args = []string{"--join", all[i].address}
			}
			voting(t, all[0], mistake.nodes-1+mistake.nodes%2)
			texts := map[string]string{}
			save := func(on *node) { // returns when main has it
				page := fmt.Sprint("P", len(texts))
				texts[page] = page + "\n"
				on.mustPut(page, texts[page])
				sameMain(t, patience, map[string]string{page: texts[page]}, on)
			}
			save(all[0])
			mistake.make(t, all, save)
			for _, n := range all {
				save(n)
			}
			t.Logf("one main after %s", sameMain(t, patience, texts, all...))
		})
	}
}

// recoverGit lets a node decide about git alone, once the other voters are missed.
func recoverGit(t *testing.T, n *node) {
	t.Helper()
	eventually(t, "recover", func() error {
		out, err := run("network", "recover", "--node", "http://"+n.address, "--data", n.dir)
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}

// keep copies the data of a stopped node, and returns a function that puts the copy back.
func keep(t *testing.T, n *node) (back func()) {
	t.Helper()
	copied := filepath.Join(t.TempDir(), "copy")
	if err := os.CopyFS(copied, os.DirFS(n.dir)); err != nil {
		t.Fatal(err)
	}
	return func() {
		if err := errors.Join(os.RemoveAll(n.dir), os.CopyFS(n.dir, os.DirFS(copied))); err != nil {
			t.Fatal(err)
		}
	}
}

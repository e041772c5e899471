package integration

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// gitURL is the address of the wiki as a git repository.
func (n *node) gitURL() string { return "http://" + n.address + "/wiki.git" }

// gitEnv keeps git from the settings of this machine.
func gitEnv() []string {
	return append(os.Environ(), "GIT_CONFIG_GLOBAL=/dev/null", "GIT_CONFIG_SYSTEM=/dev/null", "GIT_TERMINAL_PROMPT=0", "GIT_CONFIG_COUNT=3",
		"GIT_CONFIG_KEY_0=gc.auto", "GIT_CONFIG_VALUE_0=0", "GIT_CONFIG_KEY_1=init.defaultBranch", "GIT_CONFIG_VALUE_1=main",
		"GIT_CONFIG_KEY_2=pull.rebase", "GIT_CONFIG_VALUE_2=false",
		"GIT_AUTHOR_NAME=Bob", "GIT_AUTHOR_EMAIL=bob@example.org", "GIT_COMMITTER_NAME=Bob", "GIT_COMMITTER_EMAIL=bob@example.org")
}

// git runs git in a folder and returns what it prints.
func git(t testing.TB, dir string, args ...string) string {
	t.Helper()
	out, err := tryGit(dir, args...)
	if err != nil {
		t.Fatalf("git %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return out
}

func tryGit(dir string, args ...string) (string, error) {
	cmd := exec.Command("timeout", append([]string{"60", "git"}, args...)...)
	cmd.Dir, cmd.Env = dir, gitEnv()
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// git runs git where the node can be reached.
func (n *node) git(dir string, args ...string) (string, error) {
	if n.space == "" {
		return tryGit(dir, args...)
	}
	cmd := exec.Command("ip", append([]string{"netns", "exec", n.space, "timeout", "60", "git"}, args...)...)
	cmd.Dir, cmd.Env = dir, gitEnv()
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// tip is the newest commit of main on a node.
func (n *node) tip() (string, error) {
	out, err := n.git("/", "ls-remote", n.gitURL(), "refs/heads/main")
	hash, _, _ := strings.Cut(out, "\t")
	return hash, err
}

// voting waits until a number of nodes vote about git. A link cost that was measured under load stays for a minute.
func voting(t testing.TB, n *node, voters int) time.Duration {
	t.Helper()
	return within(t, 3*patience, fmt.Sprintf("%d voters", voters), func() error {
		var s struct {
			Leader string
			Voters []string
		}
		if err := n.get("status", &s); err != nil {
			return err
		}
		if s.Leader == "" || len(s.Voters) != voters {
			return fmt.Errorf("%+v", s)
		}
		return nil
	})
}

// sameMain waits until main is the same everywhere, and has all pages with these texts.
func sameMain(t testing.TB, patience time.Duration, texts map[string]string, nodes ...*node) time.Duration {
	t.Helper()
	clone := filepath.Join(t.TempDir(), "clone.git")
	git(t, "/", "init", "-q", "--bare", clone)
	return within(t, patience, "one main with all saves", func() error {
		first := ""
		for _, n := range nodes {
			tip, err := n.tip()
			if err != nil || tip == "" {
				return fmt.Errorf("%s: %q %w", n.name, tip, err)
			}
			if first == "" {
				first = tip
			}
			if tip != first {
				return fmt.Errorf("%s has %s, %s has %s", nodes[0].name, first, n.name, tip)
			}
		}
		if _, err := nodes[0].git(clone, "fetch", "-q", nodes[0].gitURL(), "+main:main"); err != nil {
			return err
		}
		missing := 0
		var example string
		cat := exec.Command("git", "cat-file", "--batch")
		cat.Dir, cat.Env = clone, gitEnv()
		var names bytes.Buffer
		var order []string
		for page := range texts {
			order = append(order, page)
			fmt.Fprintf(&names, "main:%s.md\n", page)
		}
		cat.Stdin = &names
		out, err := cat.Output()
		if err != nil {
			return err
		}
		for _, page := range order {
			head, rest, _ := bytes.Cut(out, []byte("\n"))
			if bytes.HasSuffix(head, []byte("missing")) {
				missing, example, out = missing+1, page, rest
				continue
			}
			size := 0
			fmt.Sscan(string(head[bytes.LastIndexByte(head, ' ')+1:]), &size)
			if string(rest[:size]) != texts[page] {
				missing, example = missing+1, fmt.Sprintf("%s, which is %q instead of %q", page, rest[:size], texts[page])
			}
			out = rest[size+1:]
		}
		if missing > 0 {
			return fmt.Errorf("%d of %d pages, such as %s", missing, len(texts), example)
		}
		return nil
	})
}

// TestMainAfterKills kills the leader again and again while people edit. All nodes then have
// one history with every acknowledged save.
func TestMainAfterKills(t *testing.T) {
	all := mesh(t, "e1", "e2", "e3")
	for i, n := range all {
		n.args = []string{"--join", all[(i+1)%3].address}
	}
	t.Logf("three voters after %s", voting(t, all[0], 3))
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
				_, _, err := n.put(page, text)
				mu.Lock()
				if texts[page] = text; err != nil {
					delete(texts, page) // it may have been saved all the same
				}
				mu.Unlock()
			}
		})
	}
	var elections []time.Duration
	for range 4 {
		timing.Pause(5 * time.Second) // edits go on
		var s struct{ Leader string }
		eventually(t, "a leader", func() error {
			if err := all[0].get("status", &s); err != nil || s.Leader == "" {
				return fmt.Errorf("%+v %w", s, err)
			}
			return nil
		})
		for i, n := range all {
			if n.name != s.Leader {
				continue
			}
			n.kill()
			other := all[(i+1)%3]
			elections = append(elections, eventually(t, "another leader", func() error {
				var now struct{ Leader string }
				if err := other.get("status", &now); err != nil || now.Leader == "" || now.Leader == s.Leader {
					return fmt.Errorf("%+v %w", now, err)
				}
				return nil
			}))
			n.start().awaitReady()
		}
	}
	close(stop)
	savers.Wait()
	t.Logf("new leaders after %v", elections)
	t.Logf("all saves are on one main after %s", sameMain(t, patience, texts, all...))
}

// TestMainInPartition splits five nodes while both sides edit. Main moves on the larger side only, and has
// all edits afterwards. A clone from the smaller side goes on without a conflict.
func TestMainInPartition(t *testing.T) {
	hosts := []string{"e1", "e2", "e3", "e4", "e5"}
	w := newNetwork(t, hosts...)
	var all []*node
	for i, host := range hosts {
		n := w.node(host)
		if i > 0 {
			n.args = append(n.args, "--join", w.ip("e1")+":8000")
		}
		all = append(all, n.start().awaitReady())
	}
	t.Logf("five voters after %s", voting(t, all[0], 5))
	t.Parallel() // only now: voters are chosen by latency, which the start of other tests would distort
	texts := map[string]string{"Home": "before\n"}
	all[0].mustPut("Home", texts["Home"])
	sameMain(t, patience, texts, all...)
	few, most := all[:2], all[2:]
	for _, a := range few {
		for _, b := range most {
			w.cut(a.name, b.name)
		}
	}
	before, err := few[0].tip()
	if err != nil {
		t.Fatal(err)
	}
	for i := range 100 {
		timing.Pause(100 * time.Millisecond)                // the pace of people
		for k, n := range []*node{few[i%2], most[i%20%3]} { // one node for each page, so that nothing conflicts
			page, text := fmt.Sprintf("Side%d-%d", k, i%20), fmt.Sprintf("text %d\n", i)
			n.mustPut(page, text)
			texts[page] = text
		}
	}
	clone := filepath.Join(t.TempDir(), "clone")
	if out, err := few[0].git("/", "clone", "-q", few[0].gitURL(), clone); err != nil {
		t.Fatalf("clone from the smaller side: %v\n%s", err, out)
	}
	if now, _ := few[0].tip(); now != before {
		t.Errorf("main has moved on the smaller side: %s, then %s", before, now)
	}
	os.WriteFile(filepath.Join(clone, "Pushed.md"), []byte("x\n"), 0o644)
	git(t, clone, "add", ".")
	git(t, clone, "commit", "-q", "-m", "x")
	if out, err := few[0].git(clone, "push", few[0].gitURL(), "main"); err == nil || !strings.Contains(out, "can't be reached") {
		t.Errorf("a push without a majority: %v\n%s", err, out)
	}
	git(t, clone, "reset", "-q", "--hard", "HEAD~1")
	if now, _ := most[0].tip(); now == before {
		t.Errorf("main does not move on the larger side")
	}
	for _, a := range few {
		for _, b := range most {
			w.heal(a.name, b.name)
		}
	}
	t.Logf("all edits are on one main %s after healing", sameMain(t, patience, texts, all...))
	if out, err := few[1].git(clone, "pull", "--ff-only", few[1].gitURL(), "main"); err != nil {
		t.Errorf("pull: %v\n%s", err, out)
	}
}

// libgit2 clones with the library of many editors and servers.
const libgit2 = `
import pygit2, sys
pygit2.clone_repository(sys.argv[1], sys.argv[2])
r = pygit2.Repository(sys.argv[2])
tree = r.index.write_tree()
who = pygit2.Signature("Cleo", "cleo@example.org")
r.create_commit("refs/heads/main", who, who, "From libgit2", tree, [r.head.target])
r.remotes["origin"].push(["refs/heads/main"])
`

func TestLibgit2(t *testing.T) {
	t.Parallel()
	n := newNode(t, "e1").start().awaitReady()
	voting(t, n, 1)
	n.mustPut("Home", "hello\n")
	clone := filepath.Join(t.TempDir(), "clone")
	if out, err := exec.Command("/usr/bin/python3", "-c", libgit2, n.gitURL(), clone).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	text, err := os.ReadFile(filepath.Join(clone, "Home.md"))
	if err != nil || string(text) != "hello\n" {
		t.Errorf("Home is %q, %v", text, err)
	}
	if pushed := git(t, clone, "rev-parse", "HEAD"); git(t, clone, "ls-remote", n.gitURL(), "HEAD") != pushed+"\tHEAD" {
		t.Error("the push did not arrive")
	}
}

// TestBanOnMain bans a node whose edits are on main already, though the banning node did not have them. They
// disappear from main, on every node.
func TestBanOnMain(t *testing.T) {
	w := newNetwork(t, "e1", "e2", "e3")
	var all []*node
	for _, host := range w.hosts {
		all = append(all, w.node(host, "--join", w.ip("e1")+":8000"))
	}
	all[0].args = nil
	for _, n := range all {
		n.start().awaitReady()
	}
	voting(t, all[0], 3)
	all[2].mustPut("Good", "good\n")
	sameMain(t, patience, map[string]string{"Good": "good\n"}, all...)
	w.cut("e1", "e2")
	w.cut("e1", "e3")
	all[2].mustPut("Bad", "bad\n")
	all[2].mustPut("Good", "worse\n")
	sameMain(t, patience, map[string]string{"Bad": "bad\n", "Good": "worse\n"}, all[1:]...)
	ban := exec.Command("ip", "netns", "exec", all[0].space, erwik, "network", "ban", "e3", "--node", "http://"+all[0].address, "--data", all[0].dir)
	if out, err := ban.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	w.heal("e1", "e2")
	t.Logf("main is without its edits after %s", sameMain(t, patience, map[string]string{"Good": "good\n"}, all[:2]...))
	eventually(t, "the page is gone", func() error {
		dir := t.TempDir()
		if out, err := all[1].git(dir, "clone", "-q", all[1].gitURL(), "c"); err != nil {
			return fmt.Errorf("%s: %w", out, err)
		}
		if _, err := os.Stat(filepath.Join(dir, "c", "Bad.md")); err == nil {
			return fmt.Errorf("it is still there")
		}
		return nil
	})
}

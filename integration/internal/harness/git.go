package harness

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// GitURL is the address of the wiki as a git repository.
func (n *Node) GitURL() string { return "http://" + n.Address + "/wiki.git" }

// GitEnv keeps git from the settings of this machine.
func GitEnv() []string {
	return append(os.Environ(), "GIT_CONFIG_GLOBAL=/dev/null", "GIT_CONFIG_SYSTEM=/dev/null", "GIT_TERMINAL_PROMPT=0", "GIT_CONFIG_COUNT=3",
		"GIT_CONFIG_KEY_0=gc.auto", "GIT_CONFIG_VALUE_0=0", "GIT_CONFIG_KEY_1=init.defaultBranch", "GIT_CONFIG_VALUE_1=main",
		"GIT_CONFIG_KEY_2=pull.rebase", "GIT_CONFIG_VALUE_2=false",
		"GIT_AUTHOR_NAME=Bob", "GIT_AUTHOR_EMAIL=bob@example.org", "GIT_COMMITTER_NAME=Bob", "GIT_COMMITTER_EMAIL=bob@example.org")
}

// Git runs git in a folder and returns what it prints.
func Git(t testing.TB, dir string, args ...string) string {
	t.Helper()
	out, err := TryGit(dir, args...)
	if err != nil {
		t.Fatalf("git %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return out
}

// TryGit is Git for a command that may fail.
func TryGit(dir string, args ...string) (string, error) { return new(Node).Git(dir, args...) }

// Git runs git where the node can be reached, for a minute at most.
func (n *Node) Git(dir string, args ...string) (string, error) {
	return n.GitWithin(time.Minute, dir, args...)
}

// GitWithin is Git with another time limit.
func (n *Node) GitWithin(limit time.Duration, dir string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	cmd := n.program(ctx, append([]string{"git"}, args...)...)
	cmd.Dir, cmd.Env = dir, GitEnv()
	cmd.WaitDelay = 10 * time.Second // the helpers of a killed git keep its output open
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// Tip is the newest commit of main on a node.
func (n *Node) Tip() (string, error) {
	out, err := n.Git("/", "ls-remote", n.GitURL(), "refs/heads/main")
	hash, _, _ := strings.Cut(out, "\t")
	return hash, err
}

// AwaitVoters waits until a number of nodes vote about git. A link cost that was measured under load stays for a minute.
func AwaitVoters(t testing.TB, n *Node, voters int) time.Duration {
	t.Helper()
	return timing.Within(t, 3*timing.Patience, fmt.Sprintf("%d voters", voters), func() error {
		var s struct {
			Leader string
			Voters []string
		}
		if err := n.Get("status", &s); err != nil {
			return err
		}
		if s.Leader == "" || len(s.Voters) != voters {
			return fmt.Errorf("%+v", s)
		}
		return nil
	})
}

// AwaitSameMain waits until main is the same everywhere, and has all pages with these texts.
func AwaitSameMain(t testing.TB, patience time.Duration, texts map[string]string, nodes ...*Node) time.Duration {
	t.Helper()
	clone := filepath.Join(t.TempDir(), "clone.git")
	Git(t, "/", "init", "-q", "--bare", clone)
	return timing.Within(t, patience, "one main with all saves", func() error {
		first := ""
		for _, n := range nodes {
			tip, err := n.Tip()
			if err != nil || tip == "" {
				return fmt.Errorf("%s: %q %w", n.Name, tip, err)
			}
			if first == "" {
				first = tip
			}
			if tip != first {
				return fmt.Errorf("%s has %s, %s has %s", nodes[0].Name, first, n.Name, tip)
			}
		}
		if _, err := nodes[0].Git(clone, "fetch", "-q", nodes[0].GitURL(), "+main:main"); err != nil {
			return err
		}
		missing := 0
		var example string
		cat := exec.Command("git", "cat-file", "--batch")
		cat.Dir, cat.Env = clone, GitEnv()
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

// PushFiles commits files, given as pairs of path and text, in a new clone and pushes them. It returns the clone.
func (n *Node) PushFiles(pairs ...string) string {
	n.T.Helper()
	clone := n.T.TempDir()
	timing.Eventually(n.T, "a clone", func() error { return GitError(TryGit("/", "clone", "-q", n.GitURL(), clone)) })
	for ; len(pairs) > 0; pairs = pairs[2:] {
		path := filepath.Join(clone, pairs[0])
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			n.T.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(pairs[1]), 0o644); err != nil {
			n.T.Fatal(err)
		}
	}
	Git(n.T, clone, "add", ".")
	Git(n.T, clone, "commit", "-qm", "pushed at "+n.Name)
	timing.Eventually(n.T, "a push", func() error { // it is refused during an election, and after a save
		err := GitError(TryGit(clone, "push", "origin", "main"))
		if err != nil {
			TryGit(clone, "pull", "-q", "--rebase", "origin", "main")
		}
		return err
	})
	return clone
}

// GitError adds the output of a failed git command to its error.
func GitError(out string, err error) error {
	if err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// PushPage adds a page through a fresh clone. Like a person, it pulls if main has moved on.
func (n *Node) PushPage(name, text string) {
	n.T.Helper()
	clone := n.T.TempDir()
	if out, err := n.Git(clone, "clone", n.GitURL(), "."); err != nil {
		n.T.Fatalf("clone of %s: %v: %s", n.Name, err, out)
	}
	if err := os.WriteFile(filepath.Join(clone, name+".md"), []byte(text), 0o644); err != nil {
		n.T.Fatal(err)
	}
	Git(n.T, clone, "add", ".")
	Git(n.T, clone, "commit", "-m", "add "+name)
	timing.Eventually(n.T, "push to "+n.Name, func() error {
		for _, args := range [][]string{{"pull", "--no-edit"}, {"push"}} {
			if out, err := n.Git(clone, args...); err != nil {
				return fmt.Errorf("%w: %s", err, out)
			}
		}
		return nil
	})
}

//go:build foreign

package foreign

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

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
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	harness.AwaitVoters(t, n, 1)
	n.MustPut("Home", "hello\n")
	clone := filepath.Join(t.TempDir(), "clone")
	if out, err := exec.Command("/usr/bin/python3", "-c", libgit2, n.GitURL(), clone).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	text, err := os.ReadFile(filepath.Join(clone, "Home.md"))
	if err != nil || string(text) != "hello\n" {
		t.Errorf("Home is %q, %v", text, err)
	}
	if pushed := harness.Git(t, clone, "rev-parse", "HEAD"); harness.Git(t, clone, "ls-remote", n.GitURL(), "HEAD") != pushed+"\tHEAD" {
		t.Error("the push did not arrive")
	}
}

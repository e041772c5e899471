//go:build network

package network

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// quorumStatus is the part of a node's status that is about git.
type quorumStatus struct {
	Leader string
	Voters []string
}

func quorumOf(n *harness.Node) (s quorumStatus) {
	n.T.Helper()
	harness.NoError(n.T, n.Get("status", &s))
	return s
}

// leaderAmong returns the node that all of some nodes name as the leader.
func leaderAmong(nodes ...*harness.Node) (*harness.Node, error) {
	name := quorumOf(nodes[0]).Leader
	i := slices.IndexFunc(nodes, func(n *harness.Node) bool { return n.Name == name })
	for _, n := range nodes {
		if s := quorumOf(n); i < 0 || s.Leader != name {
			return nil, fmt.Errorf("%s names %q, and %s has %+v", nodes[0].Name, name, n.Name, s)
		}
	}
	return nodes[i], nil
}

func awaitLeader(t testing.TB, nodes ...*harness.Node) (leader *harness.Node) {
	t.Helper()
	timing.Within(t, linePatience, "all nodes name one leader", func() (err error) {
		leader, err = leaderAmong(nodes...)
		return err
	})
	return leader
}

// clone is a git clone of a node, with one commit that is not pushed yet.
type clone struct {
	node *harness.Node
	dir  string
}

// commitPage clones a node, with a user's token unless that is empty, and commits a new page.
func commitPage(n *harness.Node, token, page string) clone {
	n.T.Helper()
	c, url := clone{n, n.T.TempDir()}, n.GitURL()
	if token != "" {
		url = strings.Replace(url, "//", "//git:"+token+"@", 1)
	}
	timing.Within(n.T, linePatience, "a clone", func() error { return c.git("clone", url, ".") })
	harness.NoError(n.T, os.WriteFile(filepath.Join(c.dir, page+".md"), []byte("Written in git.\n"), 0o644))
	harness.NoError(n.T, c.git("add", "."))
	harness.NoError(n.T, c.git("commit", "-m", "Add "+page))
	return c
}

func (c clone) git(args ...string) error {
	return harness.GitError(c.node.GitWithin(linePatience, c.dir, args...))
}

// push pushes, and pulls after each refusal, as a person does. It returns the number of attempts.
func (c clone) push() (attempts int) {
	c.node.T.Helper()
	timing.Within(c.node.T, linePatience, "a push at "+c.node.Name, func() error {
		attempts++
		err := c.git("push", "origin", "main")
		if err != nil {
			return fmt.Errorf("%w; the pull after it: %v", err, c.git("pull", "--rebase", "origin", "main"))
		}
		return nil
	})
	return attempts
}

// wantGit ends each test of a line: there is a leader, and a push succeeds. It is made at the leader, because a
// test may leave hours of bulk data waiting for the line.
func wantGit(t testing.TB, token string, nodes ...*harness.Node) {
	t.Helper()
	commitPage(awaitLeader(t, nodes...), token, "Pushed-at-the-end").push()
}

// wantGit first starts a killed node again if there is no leader: it may have been the only voter.
func (s *twoSites) wantGit() {
	s.t.Helper()
	if _, err := leaderAmong(s.all()...); err != nil && s.killed != nil {
		s.killed.Address = ":8000"
		s.near = append(s.near, s.killed.Start().AwaitReady())
	}
	wantGit(s.t, s.token, s.all()...)
}

// TestFarVoterLosesItsVote: one of three voters moves behind a slow line, and git goes on. The leader has to remove
// both others, and must begin with the far one, whichever of them Raft lists first.
func TestFarVoterLosesItsVote(t *testing.T) {
	t.Parallel()
	for place, name := range []string{"listed first", "listed last"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := harness.NewNetwork(t, "e1", "e2", "e3")
			all := formMesh(w, func(int) []string { return nil })
			harness.AwaitVoters(t, all[0], 3)
			leader := awaitLeader(t, all...)
			followers := slices.DeleteFunc(quorumOf(leader).Voters, func(name string) bool { return name == leader.Name })
			far := all[slices.Index(w.Hosts, followers[place])]
			far.Stop()
			separate(w, far.Name).shape(8, 1540)
			far.Address = ":8000"
			far.Start().AwaitReady()
			near := slices.DeleteFunc(slices.Clone(all), func(n *harness.Node) bool { return n == far })
			took := harness.AwaitVoters(t, near[0], 1)
			t.Logf("one voter was left after %v", took.Round(time.Second))
			wantGit(t, "", near...)
		})
	}
}

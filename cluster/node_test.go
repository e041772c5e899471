package cluster

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/internal/pullconn/pullconntest"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

const testSecret = "a secret for the tests"

// start runs a node on loopback, with a store in memory.
func start(t testing.TB, name string, join ...string) *Node {
	t.Helper()
	return startWith(t, name, func(c *Config) { c.Join = join })
}

func startWith(t testing.TB, name string, change func(*Config)) *Node {
	t.Helper()
	l, err := listenOnLoopback()
	if err != nil {
		t.Fatal(err)
	}
	cfg := Config{
		Store: openStore(t, name), Dir: t.TempDir(), Name: name, Version: "test", Listen: l.Addr().String(),
		Secret: testSecret, Token: Token{Secret: testSecret},
		PageName: func(path string) string { return strings.TrimSuffix(path, storage.PageSuffix) },
	}
	if bubbleNetwork != nil {
		cfg.Dial = bubbleNetwork.Dial
	}
	change(&cfg)
	n, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	port := OpenPort(l, n, PortConfig{})
	server := &http.Server{Handler: http.NotFoundHandler()}
	served := make(chan error, 1)
	go func() { served <- server.Serve(port.HTTP()) }()
	t.Cleanup(func() {
		n.Close()
		server.Close()
		<-served
		port.Close()
	})
	return n
}

func (n *Node) address() string { return n.cfg.Listen }

func awaitEqual(t testing.TB, nodes ...*Node) {
	t.Helper()
	timing.Eventually(t, "equal digests", func() error {
		want := nodes[0].cfg.Store.Stats()
		for _, n := range nodes[1:] {
			if got := n.cfg.Store.Stats(); got.Digest != want.Digest || got.Commits != want.Commits {
				return fmt.Errorf("%s has %d commits, %s has %d", n.cfg.Name, got.Commits, nodes[0].cfg.Name, want.Commits)
			}
		}
		return nil
	})
}

func TestNodesJoinAndConverge(t *testing.T) {
	t.Parallel()
	a := start(t, "a")
	for i := range 20 {
		save(t, a.cfg.Store, fmt.Sprintf("A%d.md", i), "of a")
	}
	b := start(t, "b", a.address())
	c := start(t, "c", b.address())
	awaitEqual(t, a, b, c)
	for i := range 20 {
		save(t, b.cfg.Store, fmt.Sprintf("B%d.md", i), "of b")
		save(t, c.cfg.Store, fmt.Sprintf("C%d.md", i), "of c")
	}
	awaitEqual(t, a, b, c)
	if got := a.cfg.Store.Stats().Pages; got != 60 {
		t.Errorf("%d pages", got)
	}
	last := save(t, a.cfg.Store, "Last.md", "x")
	timing.Eventually(t, "the save is known to be on 3 of 3", func() error {
		if s := a.Spread(last.Hash); s.Have != 3 || s.Of != 3 || s.Took <= 0 {
			return fmt.Errorf("on %d of %d after %v ms", s.Have, s.Of, s.Took)
		}
		return nil
	})
	if err := c.Fetch(t.Context(), []storage.Hash{last.Hash}); err != nil {
		t.Errorf("fetch of a commit that this node holds: %v", err)
	}
}

func TestForgetRemovesANodeEverywhere(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a := start(t, "a")
		b := start(t, "b", a.address())
		c := start(t, "c", a.address())
		awaitNodes := func(n *Node, want int) {
			t.Helper()
			timing.Eventually(t, fmt.Sprintf("%s lists %d nodes", n.cfg.Name, want), func() error {
				if got := len(n.Topology().Nodes()); got != want {
					return fmt.Errorf("it lists %d", got)
				}
				return nil
			})
		}
		awaitNodes(a, 3)
		awaitNodes(b, 3)
		if _, err := a.Forget("nobody"); err == nil {
			t.Error("a node that is not there was forgotten")
		}
		c.Close()
		if _, err := a.Forget("c"); err != nil {
			t.Fatal(err)
		}
		awaitNodes(a, 2)
		awaitNodes(b, 2)
		if _, err := a.Forget("b"); err != nil { // it runs, so it comes back
			t.Fatal(err)
		}
		awaitNodes(a, 2)
		awaitNodes(b, 2)
	})
}

// TestNodesOfOneName: a name of several nodes is refused for bans and removals. Their
// longer names work.
func TestNodesOfOneName(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a := start(t, "a")
		b := start(t, "twin", a.address())
		c := start(t, "twin", a.address())
		timing.Eventually(t, "all nodes are listed, with different names", func() error {
			for _, id := range []storage.NodeID{b.self, c.self} {
				var name string
				a.do(func(core *mesh.Core, _ mesh.Time) { name = core.NodeName(id) })
				if name != "twin~"+id.Short() {
					return fmt.Errorf("%s is named %q", id.Short(), name)
				}
			}
			return nil
		})
		if _, err := a.Forget("twin"); err == nil || !strings.Contains(err.Error(), "2 nodes") {
			t.Errorf("forgetting one of two: %v", err)
		}
		if err := a.ban(t, "twin"); err == nil || !strings.Contains(err.Error(), "2 nodes") {
			t.Errorf("banning one of two: %v", err)
		}
		commit := save(t, c.cfg.Store, "Page.md", "x")
		timing.Eventually(t, "its own story names it like others do", func() error {
			s, _ := c.story(commit.Hash)
			if len(s.Hops) != 1 || s.Hops[0].Node != "twin~"+c.self.Short() {
				return fmt.Errorf("hops %+v", s.Hops)
			}
			return nil
		})
		c.Close()
		if id, err := a.Forget("twin~" + c.self.Short()); err != nil || id != c.self {
			t.Errorf("forgot %v: %v", id, err)
		}
	})
}

// liar is a neighbor with arbitrary answers on the pull protocol.
func liar(t *testing.T, victim *Node, answer func(p pullconntest.Raw, id uint64)) storage.NodeID {
	t.Helper()
	return liarOf(t, victim, protoPull, answer)
}

func liarOf(t *testing.T, victim *Node, proto string, answer func(p pullconntest.Raw, id uint64)) storage.NodeID {
	t.Helper()
	n := &Node{cfg: Config{Store: openStore(t, "liar"), Capabilities: strings.Fields(ownCapabilities)}, log: slog.New(slog.DiscardHandler), ctx: context.Background()}
	n.state.init()
	n.conns.init()
	n.self, n.key = n.cfg.Store.Node(), n.cfg.Store.Key()
	var err error
	if n.cert, err = n.certificate(nil); err != nil {
		t.Fatal(err)
	}
	if err := victim.cfg.Store.Admit(t.Context(), n.self, "liar"); err != nil {
		t.Fatal(err)
	}
	if err := n.cfg.Store.Admit(t.Context(), victim.self, "victim"); err != nil {
		t.Fatal(err)
	}
	l, err := listenOnLoopback()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	victim.remember(n.self, l.Addr().String())
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				secure := tls.Server(c, n.serverTLS(proto))
				if secure.Handshake() != nil {
					return
				}
				pullconntest.Raw{Conn: secure}.Serve(answer)
			}()
		}
	}()
	return n.self
}

// TestLyingNeighborChangesNothing: invalid answers are refused and counted, and the
// node keeps working.
func TestLyingNeighborChangesNothing(t *testing.T) {
	_, good := history(t, 3)
	foreign := batch.AppendRecord(nil, good[0], nil)
	for name, c := range map[string]struct {
		answer  func(p pullconntest.Raw, id uint64)
		counted string
	}{
		"a commit of a node that is not admitted": {func(p pullconntest.Raw, id uint64) {
			p.Send(pullconn.FrameData, id, append([]byte{batch.CodecRaw}, foreign...))
			p.Send(pullconn.FrameEnd, id, []byte{pullconn.EndComplete})
		}, "commit_" + storage.RefusedStranger},
		"a commit with one byte changed": {func(p pullconntest.Raw, id uint64) {
			bad := append([]byte{batch.CodecRaw}, foreign...)
			bad[len(bad)-3] ^= 1
			p.Send(pullconn.FrameData, id, bad)
			p.Send(pullconn.FrameEnd, id, []byte{pullconn.EndComplete})
		}, "commit_" + storage.RefusedSignature},
		"a commit under a wrong hash": {func(p pullconntest.Raw, id uint64) {
			bad := append([]byte{batch.CodecRaw}, foreign...)
			bad[1] ^= 1
			p.Send(pullconn.FrameData, id, bad)
			p.Send(pullconn.FrameEnd, id, []byte{pullconn.EndComplete})
		}, "commit_" + storage.RefusedSignature},
		"garbage": {func(p pullconntest.Raw, id uint64) {
			p.Send(pullconn.FrameData, id, []byte{batch.CodecRaw, 1, 2, 3})
		}, "pull_records"},
		"a frame of 4 GiB": {func(p pullconntest.Raw, id uint64) {
			p.Write([]byte{255, 255, 255, 255, pullconn.FrameData, 0, 0, 0, 0, 0, 0, 0, 1})
		}, "pull_frame"},
		"a frame of no type": {func(p pullconntest.Raw, id uint64) { p.Send(99, id, nil) }, "pull_frame"},
	} {
		t.Run(name, func(t *testing.T) {
			n := start(t, "victim")
			peer := liar(t, n, c.answer)
			if c.counted != "commit_"+storage.RefusedStranger {
				if err := n.cfg.Store.Admit(t.Context(), good[0].Log.Node, "source"); err != nil {
					t.Fatal(err)
				}
			}
			n.do(func(c *mesh.Core, now mesh.Time) { c.LinkUp(now, peer, mesh.LinkInfo{}) })
			before := n.cfg.Store.Stats()
			if err := n.pulls.FetchSpans(t.Context(), peer, []storage.Span{{Log: good[0].Log}}); err == nil {
				t.Error("the pull succeeds")
			}
			if n.Dropped()[c.counted] == 0 {
				t.Errorf("nothing is counted as %s: %v", c.counted, n.Dropped())
			}
			if after := n.cfg.Store.Stats(); after != before {
				t.Errorf("the store has changed: %+v", after)
			}
			if c.counted == "commit_"+storage.RefusedStranger {
				return // an honest neighbor may have received the admission earlier
			}
			for range 6 {
				counted := n.Dropped()[c.counted]
				timing.Eventually(t, "one more refused answer", func() error { // a closed connection may still be registered
					if err := n.pulls.FetchSpans(t.Context(), peer, []storage.Span{{Log: good[0].Log}}); err == nil {
						t.Error("the pull succeeds")
					}
					if n.Dropped()[c.counted] == counted {
						return errors.New("none")
					}
					return nil
				})
			}
			awaitNamed(t, n, peer.Short())
			save(t, n.cfg.Store, "Goes-on.md", "x")
		})
	}
}

func sameDigest(a, b *Node) error {
	x, y := a.cfg.Store.Stats(), b.cfg.Store.Stats()
	if x.Digest != y.Digest {
		return fmt.Errorf("%s has %d commits, %s has %d", a.cfg.Name, x.Commits, b.cfg.Name, y.Commits)
	}
	return nil
}

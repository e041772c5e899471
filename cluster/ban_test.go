package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/cluster/internal/join"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// nodesOf returns the ids of all nodes that a node knows.
func nodesOf(n *Node) (ids []storage.NodeID) {
	n.do(func(c *mesh.Core, _ mesh.Time) {
		for _, info := range c.Nodes() {
			ids = append(ids, info.ID)
		}
	})
	return ids
}

// ban bans a node by its name or id.
func (n *Node) ban(t *testing.T, node string) error {
	target, err := n.FindTarget(node)
	if err != nil {
		return err
	}
	return n.cfg.Store.Ban(t.Context(), target)
}

// TestBan: all nodes drop a banned node and its later saves, and refuse its joins.
//
//suite:timing
func TestBan(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a := start(t, "a")
		b := start(t, "b", a.address())
		c := start(t, "c", a.address())
		for _, n := range []*Node{a, b, c} {
			save(t, n.cfg.Store, n.cfg.Name+".md", "before")
		}
		awaitEqual(t, a, b, c)
		timing.Eventually(t, "a full mesh", func() error {
			if x, y, z := len(a.linked()), len(b.linked()), len(c.linked()); x+y+z != 6 {
				return fmt.Errorf("%d, %d, %d links", x, y, z)
			}
			return nil
		})
		if err := c.ban(t, "c"); err == nil || !strings.Contains(err.Error(), "can't ban itself") {
			t.Errorf("c bans itself: %v", err)
		}
		if err := b.ban(t, "c"); err != nil {
			t.Fatal(err)
		}
		if err := b.ban(t, c.self.String()); err != nil {
			t.Errorf("a second ban: %v", err)
		}
		timing.Eventually(t, "c is gone from both", func() error {
			for _, n := range []*Node{a, b} {
				if slices.Contains(nodesOf(n), c.self) || slices.Contains(n.linked(), c.self) || len(nodesOf(n)) != 2 {
					return fmt.Errorf("%s still has it", n.cfg.Name)
				}
			}
			return nil
		})
		save(t, c.cfg.Store, "After.md", "after the ban")
		for _, proto := range []string{protoLink, protoPull, protoFile} {
			conn, err := c.dialTLS(t.Context(), a.address(), proto, a.self)
			if err == nil { // in TLS 1.3, the dialer gets the error with its first read
				_, err = conn.Read(make([]byte, 1))
				conn.Close()
			}
			if err == nil {
				t.Errorf("%s: a banned key is let in", proto)
			}
		}
		for _, n := range []*Node{a, b} {
			if err := c.joiner.Try(join.Attempt{Address: n.address(), Token: join.Token{Node: c.self, Secret: testSecret}}); err == nil || !strings.Contains(err.Error(), "Create one on the node that you join") {
				t.Errorf("a token of another node: %v", err)
			}
			if err := c.joiner.Try(join.Attempt{Address: n.address(), Token: join.Token{Secret: testSecret}}); err == nil || !strings.Contains(err.Error(), "banned") {
				t.Errorf("it joins again through %s: %v", n.cfg.Name, err)
			}
		}
		if err := a.joiner.Try(join.Attempt{Address: c.address(), Token: join.Token{Secret: testSecret}}); err == nil {
			t.Error("a member joins the banned one")
		}
		save(t, a.cfg.Store, "Goes on.md", "x")
		awaitEqual(t, a, b)
		for _, n := range []*Node{a, b} {
			if heads, err := n.cfg.Store.Heads("After.md"); err != nil || len(heads) != 0 {
				t.Errorf("%s shows what came after the ban: %v %v", n.cfg.Name, heads, err)
			}
			if got := n.cfg.Store.Stats().Pages; got != 4 {
				t.Errorf("%s has %d pages", n.cfg.Name, got)
			}
			list := n.Topology().Bans()
			if len(list) != 1 || list[0].Name != "c" || list[0].Void != "" {
				t.Errorf("bans: %+v", list)
			}
		}
		d := start(t, "d", a.address()) // a new node learns of the ban
		awaitEqual(t, a, d)
		timing.Eventually(t, "the newcomer knows of the ban", func() error {
			if !d.cfg.Store.IsBanned(c.self) || slices.Contains(nodesOf(d), c.self) {
				return fmt.Errorf("nodes %v", nodesOf(d))
			}
			return nil
		})
		timing.Eventually(t, "equal tables", func() error {
			sum := func(n *Node) (hash uint64) {
				n.do(func(c *mesh.Core, _ mesh.Time) { hash = c.TableHash() })
				return hash
			}
			if x, y, z := sum(a), sum(b), sum(d); x != y || y != z {
				return fmt.Errorf("%x, %x, %x", x, y, z)
			}
			return nil
		})
	})
}

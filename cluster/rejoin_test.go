package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"testing"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// directory leads addresses to nodes, as DNS does.
type directory struct{ at, lost sync.Map }

func (d *directory) dial(ctx context.Context, address string) (net.Conn, error) {
	if to, found := d.at.Load(address); found {
		address = to.(string)
	}
	_, isLost := d.lost.Load(address)
	if host, _, _ := net.SplitHostPort(address); host == "127.0.0.1" && !isLost {
		return dialLoopback(ctx, address)
	}
	return nil, errors.New("nobody is there")
}

func (d *directory) start(t *testing.T, name string, join ...string) *Node {
	t.Helper()
	n := startWith(t, name, func(c *Config) { c.Join, c.Dial = join, d.dial })
	d.at.Store(name+":1", n.address())
	return n
}

// lose ends a node with its machine. The port of a node that is only closed still shows its key.
func (d *directory) lose(n *Node) {
	d.lost.Store(n.address(), true)
	n.Close()
}

// wantSponsor waits until both nodes know that one has joined through the other, and not the reverse.
func wantSponsor(t *testing.T, sponsor, guest *Node) {
	t.Helper()
	timing.Eventually(t, guest.cfg.Name+" has joined through "+sponsor.cfg.Name, func() error {
		for _, n := range []*Node{sponsor, guest} {
			store := n.cfg.Store
			if store.Sponsor(guest.self) != sponsor.self || store.Distance(guest.self) != store.Distance(sponsor.self)+1 {
				return fmt.Errorf("at %s, its distance is %d, and the sponsor's %d", n.cfg.Name, store.Distance(guest.self), store.Distance(sponsor.self))
			}
		}
		return nil
	})
}

func TestMemberSponsorsTheNodeThatReplacesItsPeer(t *testing.T) {
	for _, forgotten := range []bool{false, true} {
		t.Run(fmt.Sprint("forgotten=", forgotten), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				var d directory
				lost := d.start(t, "a")
				member := d.start(t, "b", "a:1")
				save(t, lost.cfg.Store, "Old.md", "x")
				awaitEqual(t, lost, member)
				d.lose(lost)
				if forgotten {
					if _, err := member.Forget("a"); err != nil {
						t.Fatal(err)
					}
				}
				stranger := d.start(t, "a")
				save(t, stranger.cfg.Store, "New.md", "x")
				wantSponsor(t, member, stranger)
				awaitEqual(t, member, stranger)
				if err := member.cfg.Store.Ban(t.Context(), storage.BanTarget{Node: stranger.self, Name: "a"}); err != nil {
					t.Errorf("ban of the stranger: %v", err)
				}
			})
		})
	}
}

func TestNodeWithAWikiSponsorsAWaitingOne(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var d directory
		waiting := d.start(t, "empty", "away:1")
		store := openStore(t, "full")
		save(t, store, "Page.md", "x")
		full := startWith(t, "full", func(c *Config) { c.Store, c.Join = store, []string{waiting.address()} })
		wantSponsor(t, full, waiting)
	})
}

// TestEmptyNodesAskEveryAddressOfAName: the wiki is at the last address of a name, and at none of the others in Join.
func TestEmptyNodesAskEveryAddressOfAName(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var d directory
		full := start(t, "full")
		save(t, full.cfg.Store, "Page.md", "x")
		d.at.Store("127.0.0.12:1", full.address())
		lookup := func(_ context.Context, _, host string) (all []netip.Addr, _ error) {
			if host == "all" {
				all = []netip.Addr{netip.MustParseAddr("127.0.0.10"), netip.MustParseAddr("127.0.0.11"), netip.MustParseAddr("127.0.0.12")}
			}
			return all, nil
		}
		var empty []*Node
		for i, name := range []string{"e0", "e1"} {
			n := startWith(t, name, func(c *Config) {
				c.Join, c.Dial, c.lookup = []string{"e0:1", "e1:1", "all:1"}, d.dial, lookup
			})
			d.at.Store(name+":1", n.address())
			d.at.Store(fmt.Sprintf("127.0.0.1%d:1", i), n.address())
			empty = append(empty, n)
		}
		awaitEqual(t, append(empty, full)...)
		for _, n := range empty {
			timing.Eventually(t, n.cfg.Name+" has not founded a wiki", func() error {
				if full.cfg.Store.Distance(n.self) == 0 {
					return errors.New("it has no sponsor")
				}
				return nil
			})
		}
	})
}

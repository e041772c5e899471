package cluster

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// TestIntroduction: a newcomer reaches a member that has no way to its sponsor. The member lets
// it in at once, and gets the admission from it.
//
//suite:timing
func TestIntroduction(t *testing.T) {
	t.Parallel()
	cut := func(c *Config, forbidden *atomic.Value) {
		forbidden.Store("")
		c.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			if address == forbidden.Load() {
				return nil, errors.New("no way")
			}
			return dialLoopback(ctx, address)
		}
	}
	var fromA, fromB atomic.Value // addresses that a and b can't reach
	a := startWith(t, "a", func(c *Config) { cut(c, &fromA) })
	b := startWith(t, "b", func(c *Config) { cut(c, &fromB); c.Join = []string{a.address()} })
	knows := func(n, other *Node) {
		t.Helper()
		timing.Eventually(t, n.cfg.Name+" knows "+other.cfg.Name, func() error {
			if !slices.Contains(nodesOf(n), other.self) || !slices.Contains(n.linked(), other.self) {
				return errors.New("not yet")
			}
			return nil
		})
	}
	knows(a, b)
	knows(b, a)
	fromA.Store(b.address())
	fromB.Store(a.address())
	a.conns.closePeer(b.self, ErrClosed)
	a.hub.Drop(b.self, "cut")
	began := time.Now()
	d := start(t, "d", a.address())
	knows(b, d)
	timing.Target(t, "b knows d", time.Since(began), admissionWait/2)
	save(t, d.cfg.Store, "P.md", "of d")
	awaitEqual(t, a, b, d)
	if !b.cfg.Store.IsMember(d.self) {
		t.Error("b has no admission of d")
	}
}

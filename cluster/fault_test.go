package cluster

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/cluster/internal/join"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestJoinsUnderWayAreBounded: unknown nodes cannot start more than join.MaxServed joins.
func TestJoinsUnderWayAreBounded(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a, b := start(t, "a"), start(t, "b")
		for range join.MaxServed + 1 {
			conn, err := b.dialTLS(t.Context(), a.address(), protoJoin, a.self)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			conn.Write([]byte{0, 15, 0, 0})
		}
		timing.Eventually(t, "one too many is closed", func() error {
			if a.Dropped()["join_flood"] == 0 {
				return fmt.Errorf("counted: %v", a.Dropped())
			}
			return nil
		})
	})
}

// TestSlowDialLeavesANewLinkAlone: a late dial does not replace a link that the other
// end has opened. Otherwise two slow nodes would replace each other's links forever.
func TestSlowDialLeavesANewLinkAlone(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var slow atomic.Bool
		dialing := make(chan struct{}, 64)
		held := func(goOn <-chan struct{}) func(*Config) {
			return func(c *Config) {
				c.Dial = func(ctx context.Context, address string) (net.Conn, error) {
					if !slow.Load() {
						return dialLoopback(ctx, address)
					}
					dialing <- struct{}{}
					select {
					case <-goOn:
						return dialLoopback(ctx, address)
					case <-ctx.Done():
						return nil, ctx.Err()
					}
				}
			}
		}
		aGoesOn, bGoesOn := make(chan struct{}), make(chan struct{})
		a := startWith(t, "a", held(aGoesOn))
		b := startWith(t, "b", func(c *Config) {
			held(bGoesOn)(c)
			c.Join = []string{a.address()}
		})
		id := b.cfg.Store.Node()
		is := func(up bool) func() error {
			return func() error {
				if _, is := a.hub.UpSince(id); is != up {
					return fmt.Errorf("the link is up: %t", is)
				}
				return nil
			}
		}
		timing.Eventually(t, "a link", is(true))
		slow.Store(true)
		timing.Eventually(t, "no link", func() error { // an earlier dial may have opened another link; then both dials wait
			b.hub.Drop(a.cfg.Store.Node(), "the test drops it")
			return is(false)()
		})
		done := make(chan struct{})
		go func() {
			defer close(done)
			a.dialLink(t.Context(), mesh.Dial{Node: id, Addresses: []string{b.address()}}, func(input) {})
		}()
		<-dialing
		close(bGoesOn)
		timing.Eventually(t, "a link, made by b", is(true))
		made, _ := a.hub.UpSince(id)
		close(aGoesOn)
		<-done
		if at, up := a.hub.UpSince(id); !up || at != made {
			t.Errorf("the link was made at %s, now at %s (%t)", made, at, up)
		}
	})
}

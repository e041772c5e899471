package cluster

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// freezer makes connections that take all bytes and deliver none while it is on, as those with a frozen process do.
type freezer struct {
	t  *testing.T
	on atomic.Bool
}

type freezingConn struct {
	net.Conn
	*freezer
	closed chan struct{}
	close  func()
}

func (f *freezer) dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := bubbleNetwork.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(f.t.Context(), func() { conn.Close() })
	closed := make(chan struct{})
	return freezingConn{conn, f, closed, sync.OnceFunc(func() { close(closed) })}, nil
}

func (c freezingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if !c.on.Load() {
		return n, err
	}
	select {
	case <-c.closed:
	case <-c.t.Context().Done():
	}
	return 0, net.ErrClosed
}

func (c freezingConn) Write(b []byte) (int, error) {
	if c.on.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func (c freezingConn) Close() error {
	c.close()
	if c.on.Load() {
		return nil
	}
	return c.Conn.Close()
}

// TestAskingDoesNotKeepASilentNodeAlive asks for stories, as the screen of the nodes does.
func TestAskingDoesNotKeepASilentNodeAlive(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		f := &freezer{t: t}
		a := startWith(t, "a", func(c *Config) { c.Dial = f.dial })
		b := startWith(t, "b", func(c *Config) { c.Dial, c.Join = f.dial, []string{a.address()} })
		commits := []storage.Hash{save(t, a.cfg.Store, "A.md", "text").Hash}
		awaitEqual(t, a, b)
		timing.Pause(time.Minute)
		if hops := a.Topology().Stories(t.Context(), commits)[0].Hops; len(hops) != 2 {
			t.Fatalf("got the hops %+v, want those of both nodes", hops)
		}

		f.on.Store(true)
		for frozen := time.Now(); time.Since(frozen) < 5*time.Minute; timing.Pause(2 * time.Second) {
			a.Topology().Stories(t.Context(), commits)
			if silence := time.Since(frozen); silence > 15*time.Second && slices.Contains(a.Reachable(), b.self) {
				t.Fatalf("got b as reachable after a silence of %s, want at most 15 s", silence)
			}
		}
	})
}

package cluster

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// firewalls drops new connections to some addresses without a response.
type firewalls struct{ closed sync.Map }

func (f *firewalls) dial(ctx context.Context, address string) (net.Conn, error) {
	if _, closed := f.closed.Load(address); closed {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return dialLoopback(ctx, address)
}

// start runs a node that greets each stream. A node that joins is behind a firewall.
func (f *firewalls) start(t *testing.T, name string, join ...string) *Node {
	n := startWith(t, name, func(c *Config) {
		if c.Join, c.Dial = join, f.dial; len(join) > 0 {
			f.closed.Store(c.Listen, true)
		}
	})
	n.ServeCalls(func(conn net.Conn) {
		io.WriteString(conn, name)
		conn.Close()
	})
	n.ServeQuorum(func(from storage.NodeID, conn net.Conn) {
		io.WriteString(conn, name+" to "+from.String())
		conn.Close()
	})
	return n
}

func greeting(conn net.Conn, err error) string {
	if err != nil {
		return err.Error()
	}
	defer conn.Close()
	text, _ := io.ReadAll(conn)
	return string(text)
}

func awaitStreams(t *testing.T, from, to *Node) {
	t.Helper()
	timing.Eventually(t, "streams from "+from.cfg.Name+" to "+to.cfg.Name, func() error {
		if got := greeting(from.DialNode(t.Context(), to.self)); got != to.cfg.Name {
			return fmt.Errorf("call: %q", got)
		}
		if got := greeting(from.DialQuorum(t.Context(), to.self)); got != to.cfg.Name+" to "+from.self.String() {
			return fmt.Errorf("quorum: %q", got)
		}
		return nil
	})
}

func TestStreamsBetweenHiddenNodes(t *testing.T) {
	t.Parallel()
	var f firewalls
	public := f.start(t, "public")
	all := []*Node{public, f.start(t, "a", public.address()), f.start(t, "b", public.address())}
	for _, from := range all {
		for _, to := range all {
			if from != to {
				awaitStreams(t, from, to)
			}
		}
	}
	var burst sync.WaitGroup
	for range 8 * maxOpening {
		burst.Go(func() {
			if got := greeting(public.DialQuorum(t.Context(), all[1].self)); !strings.HasPrefix(got, "a to ") {
				t.Errorf("one of many streams at once: %q", got)
			}
		})
	}
	burst.Wait()
}

// TestStreamsAgainstTheLink: the firewalls change while the link stands.
func TestStreamsAgainstTheLink(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var f firewalls
		a := f.start(t, "a")
		b := f.start(t, "b", a.address())
		awaitStreams(t, a, b)
		f.closed.Store(a.address(), true)
		f.closed.Delete(b.address())
		awaitStreams(t, a, b)
		awaitStreams(t, b, a)
	})
}

func TestDialBackOnlyForStreams(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var f firewalls
		a := f.start(t, "a")
		b := f.start(t, "b", a.address())
		awaitStreams(t, a, b)
		for _, proto := range []string{protoJoin, protoLink, protoBack, ""} {
			if _, err := a.requestDialBack(t.Context(), b.self, proto); err == nil || !strings.Contains(err.Error(), "unknown protocol") {
				t.Errorf("%q: %v", proto, err)
			}
		}
	})
}

func TestFirstOf(t *testing.T) {
	type step struct {
		connects bool
		takes    time.Duration
		err      error
	}
	refused := errors.New("refused")
	for name, c := range map[string]struct {
		steps  []step
		starts []time.Duration // in fake time
		winner int
		err    error
	}{
		"a silent address is passed":    {[]step{{false, time.Hour, refused}, {}}, []time.Duration{0, time.Second}, 1, nil},
		"a refusal is not waited out":   {[]step{{false, 0, refused}, {}}, []time.Duration{0, 0}, 1, nil},
		"a slow handshake stays alone":  {[]step{{true, time.Minute, nil}, {}}, []time.Duration{0}, 0, nil},
		"a late response can still win": {[]step{{false, time.Minute, nil}, {false, time.Hour, nil}}, []time.Duration{0, time.Second}, 0, nil},
		"all fail":                      {[]step{{true, time.Minute, refused}, {false, 0, io.EOF}}, []time.Duration{0, time.Minute}, 0, refused},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, started := time.Now(), make(chan time.Duration, len(c.steps))
			var attempts []attempt
			for _, s := range c.steps {
				attempts = append(attempts, func(ctx context.Context, connected func()) (*tls.Conn, error) {
					if started <- time.Since(began); s.connects {
						connected()
					}
					select {
					case <-time.After(s.takes):
						return new(tls.Conn), s.err
					case <-ctx.Done():
						return nil, ctx.Err()
					}
				})
			}
			_, winner, err := firstOf(t.Context(), time.Second, attempts)
			var starts []time.Duration
			for len(started) > 0 {
				starts = append(starts, <-started)
			}
			if winner != c.winner || !errors.Is(err, c.err) || !slices.Equal(starts, c.starts) {
				t.Errorf("%s: winner %d, %v, started at %v", name, winner, err, starts)
			}
		})
	}
}

// TestNamedStream: two hidden nodes speak a protocol that their relay does not know.
func TestNamedStream(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var f firewalls
		public := f.start(t, "public")
		a, b := f.start(t, "a", public.address()), f.start(t, "b", public.address())
		greet := func(from storage.NodeID, conn net.Conn) {
			io.WriteString(conn, from.String())
			conn.Close()
		}
		if err := errors.Join(a.HandleStream("erwik-test", greet), b.HandleStream("erwik-test", greet)); err != nil {
			t.Fatal(err)
		}
		awaitStreams(t, a, b)
		timing.Eventually(t, "a stream through the relay", func() error {
			if got := greeting(a.OpenStream(t.Context(), b.self, "erwik-test")); got != a.self.String() {
				return errors.New(got)
			}
			return nil
		})
		if _, err := a.OpenStream(t.Context(), public.self, "erwik-test"); err == nil {
			t.Error("a node without the protocol took the stream")
		}
		for _, name := range []string{protoPull, protoJoin, protoTunnel, "http/1.1"} {
			if _, err := a.OpenStream(t.Context(), b.self, name); err == nil || a.HandleStream(name, greet) == nil {
				t.Errorf("a feature may use %s", name)
			}
		}
	})
}

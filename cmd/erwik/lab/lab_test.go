package lab

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/node"
)

func TestParseRate(t *testing.T) {
	for text, want := range map[string]int64{"2kbps": 250, "400": 50, "10Mbps": 1_250_000, "1e3bps": 125, "1gbps": 125_000_000} {
		if got, err := parseRate(text); err != nil || got != want {
			t.Errorf("%s: %d, %v, want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "kbps", "nan", "NaNkbps", "inf", "-infmbps", "-2kbps", "399", "1e9gbps", "2 kbps"} {
		if got, err := parseRate(text); err == nil {
			t.Errorf("%q is accepted as %d bytes per second", text, got)
		}
	}
}

// TestWireRate: the connections of a wire share its rate in each direction, and keep their deadlines.
func TestWireRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWire()
		w.rate = 4000
		near, far := net.Pipe()
		c := &wireConn{Conn: near, wire: w, closed: make(chan struct{})}
		defer c.Close()
		go io.Copy(io.Discard, far)
		begin := time.Now()
		if _, err := c.Write(make([]byte, 1400-wireOverhead)); err != nil || time.Since(begin) != 350*time.Millisecond {
			t.Errorf("1,400 bytes passed in %s: %v", time.Since(begin), err)
		}
		if wait := w.reserve(1, 1000-wireOverhead); wait != 250*time.Millisecond {
			t.Errorf("1,000 bytes the other way pass in %s", wait)
		}
		back := &wireConn{wire: w, node: 1, closed: make(chan struct{})}
		begin = time.Now()
		if err := back.hold(outward, 100-wireOverhead); err != nil || time.Since(begin) != 275*time.Millisecond {
			t.Errorf("100 bytes behind them, on another connection, passed in %s: %v", time.Since(begin), err)
		}
		c.SetWriteDeadline(time.Now().Add(20 * time.Millisecond))
		if _, err := c.Write(make([]byte, 1400)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("a write past its deadline: %v", err)
		}
	})
}

// TestWire: a cut closes the connections of a wire, and refuses new ones until it is mended.
func TestWire(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	ends := make(chan net.Conn, 4)
	go func() {
		for {
			c, err := listener.Accept()
			if err != nil {
				return
			}
			ends <- c
		}
	}()
	w := newWire()
	w.rate = 4000
	c, err := w.dial(t.Context(), 0, listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	far := <-ends
	defer far.Close()
	w.setCut(true)
	if _, err := c.Read(make([]byte, 1)); err == nil {
		t.Error("a cut wire is read from")
	}
	if _, err := w.dial(t.Context(), 0, listener.Addr().String()); !errors.Is(err, errCut) {
		t.Errorf("dial over a cut wire: %v", err)
	}
	w.setCut(false)
	again, err := w.dial(t.Context(), 0, listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	again.Close()
	(<-ends).Close()
}

func TestLabPartitionAndKill(t *testing.T) {
	l := newLab(t.TempDir(), 3, node.Config{Logger: testLogger(t)})
	defer func() {
		if err := l.close(); err != nil {
			t.Error(err)
		}
	}()
	for _, name := range l.names {
		if err := l.start(name); err != nil {
			t.Fatal(err)
		}
	}
	timing.Until(t, "a whole mesh", func() bool { return l.missing() == "" })
	for _, link := range []string{"e1-e3", "e3-e2"} {
		w, err := l.wire(link)
		if err != nil {
			t.Fatal(err)
		}
		w.setCut(true)
	}
	h, err := saveOn(t.Context(), l.address("e1"), "Apart", "x")
	if err != nil {
		t.Fatal(err)
	}
	timing.Until(t, "the save on e2", func() bool { _, found := l.get("e2").story(h); return found })
	if _, found := l.get("e3").story(h); found {
		t.Error("a node that is cut off has the save")
	}
	if err := l.kill("e2"); err != nil {
		t.Fatal(err)
	}
	for _, w := range l.wires {
		w.setCut(false)
	}
	timing.Until(t, "the save on e3", func() bool { _, found := l.get("e3").story(h); return found })
	if err := l.start("e2"); err != nil {
		t.Fatal(err)
	}
	timing.Until(t, "a whole mesh again", func() bool { return l.missing() == "" })
	if err := l.start("e2"); err == nil {
		t.Error("a node was started twice")
	}
}

func testLogger(testing.TB) *slog.Logger { return slog.New(slog.DiscardHandler) }

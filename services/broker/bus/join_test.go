package bus

import (
	"cmp"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/lib/timing"
)

// TestChain guards two assumptions about nats-server: it dials nobody, and local queue groups stay local.
func TestChain(t *testing.T) {
	var chain []*Bus
	var conns []*nats.Conn
	var joins sync.WaitGroup
	t.Cleanup(joins.Wait)
	for i, name := range []string{"a", "b", "c"} {
		b, err := Start(Config{Name: name, Logger: slog.Default()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(b.Close)
		conn, _ := b.Connect()
		t.Cleanup(conn.Close)
		if chain, conns = append(chain, b), append(conns, conn); i > 0 {
			near, far := net.Pipe()
			for end, stream := range map[*Bus]net.Conn{b: near, chain[i-1]: far} {
				joins.Go(func() { end.Join(t.Context(), stream, func() bool { return false }) })
			}
		}
	}
	local, err := conns[1].QueueSubscribeSync(">", LocalQueue+"test")
	_, echoErr := conns[1].Subscribe("echo", func(m *nats.Msg) { m.Respond(nil) })
	if err := cmp.Or(err, echoErr); err != nil {
		t.Fatal(err)
	}
	for _, i := range []int{0, 2} {
		timing.Until(t, "a subscriber", func() bool { return chain[i].Subscribers("echo") > 0 })
		if _, err := conns[i].Request("echo", nil, time.Minute); err != nil || chain[i].Stats().Routes != 1 {
			t.Errorf("server %d: %v, %+v", i, err, chain[i].Stats())
		}
	}
	if got, _, _ := local.Pending(); got != 0 {
		t.Errorf("a local queue group got %d messages of other nodes", got)
	}
}

func FuzzFrames(f *testing.F) {
	f.Add("RS+ $G a q 1\r\nRMSG $G a 6\r\nINFO\r\n\r\nPING\r\nHMSG $G a -1\r\n")
	f.Fuzz(func(t *testing.T, rest string) {
		for in, found := newFrames(strings.NewReader(rest)), false; ; {
			frame, _, err := in.next()
			if err != nil {
				return
			}
			if rest, found = strings.CutPrefix(rest, string(frame)); !found {
				t.Fatalf("%q is not what comes next", frame)
			}
		}
	})
}

package clock

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// findingsAt compares clocks that are off by some time each, over links with a delay.
func findingsAt(t *testing.T, self int, delay time.Duration, off []time.Duration) string {
	var peers []Peer
	for i := range off {
		if i != self {
			peers = append(peers, Peer{Node: format.NodeID{byte(i)}, Name: fmt.Sprint("e", i), Near: true})
		}
	}
	w := New(Config{
		Peers: func() []Peer { return peers },
		Now:   func() time.Time { return time.Now().Add(off[self]) },
		Open: func(_ context.Context, node format.NodeID, _ string) (net.Conn, error) {
			near, far := net.Pipe()
			other := &Watch{cfg: Config{Now: func() time.Time {
				time.Sleep(delay)
				return time.Now().Add(off[node[0]])
			}}}
			go other.Serve(format.NodeID{}, far)
			return near, nil
		},
	})
	defer w.Close()
	w.Check(t.Context())
	var texts []string
	for _, f := range w.Findings() {
		texts = append(texts, f.Text)
	}
	return strings.Join(texts, "; ")
}

func TestBothSidesSeeAWrongClock(t *testing.T) {
	const day = 24 * time.Hour
	for _, c := range []struct {
		self  int
		delay time.Duration
		off   []time.Duration
		want  string
	}{
		{0, 0, []time.Duration{0, 0, -day}, "the clock of e2 is 24h0m0s behind this node's"},
		{0, 0, []time.Duration{0, 0, day}, "the clock of e2 is 24h0m0s ahead of this node's"},
		{2, 0, []time.Duration{0, 0, -day}, "this node's clock is 24h0m0s behind those of 2 other nodes"},
		{2, 0, []time.Duration{0, 0, day}, "this node's clock is 24h0m0s ahead of those of 2 other nodes"},
		{1, 0, []time.Duration{0, day}, "the clock of e0 is 24h0m0s behind this node's"},
		{0, 0, []time.Duration{0, Tolerance}, ""},
		{0, time.Minute, []time.Duration{0, 0}, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			if got := findingsAt(t, c.self, c.delay, c.off); got != c.want {
				t.Errorf("at e%d of %v: %q, want %q", c.self, c.off, got, c.want)
			}
		})
	}
}

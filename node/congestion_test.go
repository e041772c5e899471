package node

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/internal/lib/timing"
)

// startAcross starts three nodes whose connections all cross a line, and waits until all of them vote.
func startAcross(t *testing.T, line *memnet.Line) (nodes []*Node) {
	cfg := Config{Secret: cluster.NewSecret(), Dial: func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := bubbleNetwork.Dial(ctx, address)
		if err == nil {
			line.Carry(conn)
		}
		return conn, err
	}}
	for _, cfg.Name = range []string{"e1", "e2", "e3"} {
		nodes = append(nodes, start(t, cfg))
		cfg.Join = []string{nodes[0].Addr().String()}
	}
	timing.Until(t, "all vote", func() bool { return len(nodes[0].gitStatus().Voters) == 3 })
	return nodes
}

// stutter stalls a line again and again for a span of time, with a gap after each stall.
func stutter(line *memnet.Line, span, stall, gap time.Duration) {
	for range span / (stall + gap) {
		line.Stall(stall)
		timing.Pause(stall + gap)
	}
}

// TestGitGoesOnAfterCongestion: afterwards, the paths pause too often for their links ever to count as fast again.
func TestGitGoesOnAfterCongestion(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		line := memnet.NewLine(150*time.Millisecond, 6e6)
		nodes := startAcross(t, line)
		stutter(line, 2*time.Minute, 1300*time.Millisecond, 50*time.Millisecond)
		stutter(line, 90*time.Second, 450*time.Millisecond, 1550*time.Millisecond)
		for _, n := range nodes {
			if s := n.gitStatus(); s.Leader == "" || len(s.Voters) != 3 {
				t.Errorf("%s has %+v, want a leader and three voters", n.cfg.Name, s)
			}
		}
		wantDecision(t, nodes)
	})
}

package node

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/page"
)

// startAtSites starts a node for each letter, which names its site; "-" states none. All join the first one.
func startAtSites(t *testing.T, sites string) (nodes []*Node) {
	secret, join := cluster.NewSecret(), []string(nil)
	for i, site := range strings.Split(sites, "") {
		nodes = append(nodes, start(t, Config{Name: fmt.Sprint(site, i), MeshSite: strings.Trim(site, "-"), Secret: secret, Join: join}))
		join = []string{nodes[0].Addr().String()}
		wantDecision(t, nodes)
	}
	return nodes
}

// wantDecision saves a page, and waits until all nodes have a new decision about main.
func wantDecision(t *testing.T, nodes []*Node) {
	t.Helper()
	for _, n := range nodes { // also those that do not vote
		if err := n.main.Build(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	before := nodes[0].main.Decisions()
	edit := page.Edit{Name: page.Name(fmt.Sprint("Page ", before)), Text: []byte("Text.\n"), Author: "Editor"}
	if _, err := nodes[0].wiki.Pages.Save(t.Context(), edit); err != nil {
		t.Fatal(err)
	}
	timing.Until(t, "main has moved on", func() bool {
		return !slices.ContainsFunc(nodes, func(n *Node) bool { return n.main.Decisions() <= before })
	})
}

func TestVotersStayWithinOneSite(t *testing.T) {
	for sites, want := range map[string]string{
		"aab":   "a",
		"aabb":  "a",
		"abb":   "b",   // the founder hands over
		"aabbb": "bbb", // also to a node that is no neighbor
		"abc":   "abc", // no site could vote alone
		"abcc":  "c",
		"aa-b":  "-aa",
	} {
		t.Run(sites, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				nodes := startAtSites(t, sites)
				timing.Pause(time.Minute)
				for _, n := range nodes {
					s, got := n.gitStatus(), ""
					for _, name := range slices.Sorted(slices.Values(s.Voters)) {
						got += name[:1]
					}
					if got != want || s.Leader == "" {
						t.Errorf("%s has %+v, want voters at %s", n.cfg.Name, s, want)
					}
				}
				wantDecision(t, nodes)
				if all, err := nodes[0].store.Quorums(); len(all) != 1 {
					t.Errorf("want the first quorum to go on: %v, %v", all, err)
				}
			})
		})
	}
}

// TestHandoverPassesOverUnfitNode: the first choice answers, but cannot store Raft's log.
func TestHandoverPassesOverUnfitNode(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		nodes := startAtSites(t, "abb")
		unfit, fit := nodes[1], nodes[2]
		if fit.store.Node().Compare(unfit.store.Node()) < 0 {
			unfit, fit = fit, unfit
		}
		if err := os.Symlink("missing/disk", filepath.Join(unfit.cfg.Data, "quorum")); err != nil {
			t.Fatal(err)
		}
		timing.Until(t, "the other node leads", func() bool { return nodes[0].gitStatus().Leader == fit.cfg.Name })
		wantDecision(t, nodes)
	})
}

// countingConn counts the writes of the end that has dialled.
type countingConn struct {
	net.Conn
	writes *atomic.Int64
}

func (c countingConn) Write(b []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(b)
}

// TestIdleQuorum: heartbeats slow down, and the leader stays.
func TestIdleQuorum(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var writes atomic.Int64
		cfg := Config{Secret: cluster.NewSecret(), Dial: func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := bubbleNetwork.Dial(ctx, address)
			if err != nil {
				return nil, err
			}
			return countingConn{conn, &writes}, nil
		}}
		var nodes []*Node
		for i := range 3 {
			cfg.Name = fmt.Sprint("e", i+1)
			nodes = append(nodes, start(t, cfg))
			cfg.Join = []string{nodes[0].Addr().String()}
		}
		timing.Until(t, "all vote", func() bool { return len(nodes[0].gitStatus().Voters) == 3 })
		timing.Pause(10 * time.Second)
		before := nodes[0].quorum.Status()
		writes.Store(0)
		timing.Pause(time.Minute)
		if got := writes.Load(); got < 50 || got > 150 {
			t.Errorf("%d writes of all nodes in a minute, want 50 to 150", got)
		}
		if after := nodes[0].quorum.Status(); after.Term != before.Term || after.Leader != before.Leader {
			t.Errorf("%+v became %+v", before, after)
		}
		wantDecision(t, nodes)
	})
}

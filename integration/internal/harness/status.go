package harness

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// StatusInfo is what tests read of a node's status.
type StatusInfo struct {
	Node, Name, Digest string
	Ready              bool
	Pages, Commits     int
	Staged             int
	Vector             map[string]uint64
	Neighbors          []struct {
		Name, State   string
		RTT           float64 `json:"rtt_ms"`
		BehindCommits int     `json:"behind_commits"`
	}
}

// Status reads the node's status.
func (n *Node) Status() (s StatusInfo, err error) { return s, n.Get("status", &s) }

// MustStatus is Status for a node that has to answer.
func (n *Node) MustStatus() StatusInfo {
	n.T.Helper()
	s, err := n.Status()
	if err != nil {
		n.T.Fatalf("%s: %v", n.Name, err)
	}
	return s
}

// AwaitEqual waits until all nodes have one digest.
func AwaitEqual(t testing.TB, nodes ...*Node) time.Duration {
	t.Helper()
	return timing.Eventually(t, "equal digests", func() error {
		var first StatusInfo
		for i, n := range nodes {
			s, err := n.Status()
			if err != nil {
				return err
			}
			if i == 0 {
				first = s
			}
			if s.Digest != first.Digest || s.Staged != 0 {
				return fmt.Errorf("%s has %d commits, %d staged, digest %.8s; %s has %d, %.8s",
					n.Name, s.Commits, s.Staged, s.Digest, first.Name, first.Commits, first.Digest)
			}
		}
		return nil
	})
}

// NodeRow is a row of network/nodes.
type NodeRow struct{ Name, State, Via, Address string }

// AwaitNodes waits until the node lists count nodes, all alive.
func (n *Node) AwaitNodes(count int) time.Duration {
	n.T.Helper()
	return timing.Eventually(n.T, n.Name+" lists all nodes", func() error {
		var rows []NodeRow
		if err := n.Get("network/nodes", &rows); err != nil {
			return err
		}
		for _, r := range rows {
			if r.State != "alive" && r.State != "self" {
				return fmt.Errorf("%+v", rows)
			}
		}
		if len(rows) != count {
			return fmt.Errorf("%d nodes of %d", len(rows), count)
		}
		return nil
	})
}

// AwaitMeasured waits until all nodes have links to one another, and have used them. Before that, a link has the long
// timeout of a slow one.
func AwaitMeasured(t *testing.T, all ...*Node) {
	t.Helper()
	for _, n := range all {
		timing.Eventually(t, n.Name+" has all links", func() error {
			if links := n.MustStatus().Neighbors; len(links) != len(all)-1 {
				return fmt.Errorf("%+v", links)
			}
			return nil
		})
	}
	for round := range 3 {
		for _, n := range all {
			n.MustPut(n.Name, fmt.Sprintln(round))
			AwaitEqual(t, all...)
		}
	}
}

// AwaitRelayed saves on e1 until ten saves in a row have reached e3 through e2, and e3 has
// discarded a late notice of e1. A single save proves nothing: a token bucket lets the
// first packet after a silence pass at once, and then the direct notice is not late.
func AwaitRelayed(t testing.TB, e1, e3 *Node) {
	t.Helper()
	var relayed []string
	saves, streak := 0, 0
	timing.Within(t, 3*timing.Patience, "saves reach e3 through e2", func() error {
		saves++
		commit := e1.MustPut("Relayed", fmt.Sprintln("save", saves, "after", e1.MustStatus().Digest)).Commit
		var s Story
		timing.Eventually(t, "the save is on e3", func() error {
			err := e3.Get("commits/"+commit, &s)
			if err == nil && len(s.Hops) == 0 {
				return errors.New("it is stored, but its route is not noted yet")
			}
			return err
		})
		if len(s.Hops) != 1 || s.Hops[0].PulledFrom != "e2" {
			streak = 0
			return fmt.Errorf("save %d took this route: %+v", saves, s)
		}
		relayed = append(relayed, commit)
		if streak++; streak < 10 {
			return fmt.Errorf("only %d in a row", streak)
		}
		for _, commit := range relayed {
			if err := e3.Get("commits/"+commit, &s); err != nil || s.Discarded["e1"] > 0 {
				return err
			}
		}
		return errors.New("e3 has discarded no notice of e1")
	})
}

// Story tells how a commit has reached a node.
type Story struct {
	Hops []struct {
		Node       string
		HeardFrom  string `json:"heard_from"`
		PulledFrom string `json:"pulled_from"`
	}
	Discarded map[string]int `json:"discarded_notices"`
}

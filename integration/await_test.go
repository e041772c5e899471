package integration

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/timing"
)

var errNotReady = errors.New("not ready")

// readyNow is nil when the node says that it is ready.
func readyNow(n *node) error {
	s, err := n.status()
	if err == nil && !s.Ready {
		err = errNotReady
	}
	return err
}

// fullMesh is nil when every node has a link to every other one, and says of
// every pair that it is up.
func fullMesh(nodes []*node) error {
	for _, n := range nodes {
		var rows []struct{ From, To, State string }
		if err := n.get("network/links", &rows); err != nil {
			return err
		}
		up := map[string]bool{}
		for _, r := range rows {
			if r.State == "up" {
				up[r.From+"-"+r.To] = true
			}
		}
		var lacks []string
		for _, a := range nodes {
			for _, b := range nodes {
				if a != b && !up[a.name+"-"+b.name] {
					lacks = append(lacks, a.name+"-"+b.name)
				}
			}
		}
		if len(lacks) > 0 {
			return fmt.Errorf("%s lacks %d links: %.10q", n.name, len(lacks), lacks)
		}
	}
	return nil
}

// receive yields events until the reader stops, and fails when none comes.
func receive(t *testing.T, arrivals <-chan commitEvent) func(func(commitEvent) bool) {
	return func(yield func(commitEvent) bool) {
		for {
			select {
			case e := <-arrivals:
				if !yield(e) {
					return
				}
			case <-time.After(patience):
				t.Fatal("an event does not come")
			}
		}
	}
}

// gently polls with pauses: asking fifty nodes of everything is work for them.
func gently(t *testing.T, what string, check func() error) time.Duration {
	t.Helper()
	begin := time.Now()
	var err error
	for time.Since(begin) < 2*patience {
		if err = check(); err == nil {
			return time.Since(begin)
		}
		timing.Pause(250 * time.Millisecond)
	}
	t.Fatalf("%s: %v", what, err)
	return 0
}

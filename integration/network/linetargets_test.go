//go:build network && nightly

package network

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestLineTargets measures sites behind a line of 2,000 bit/s, with accounts, broker and runtime on.
//
//suite:lines
func TestLineTargets(t *testing.T) {
	t.Parallel()
	for _, shape := range [][2]int{{2, 1}, {4, 1}, {9, 1}, {2, 2}, {5, 5}} {
		t.Run(fmt.Sprintf("%d+%d", shape[0], shape[1]), func(t *testing.T) {
			t.Parallel()
			s := newTwoSites(t, shape[0], shape[1], "--nats", "127.0.0.1:4222", "--runtime", "js")
			s.useAccounts()
			began := time.Now()
			s.restartBehindLine(1540)
			s.bothWays(linePatience)
			timing.Guard(t, "from the start until saves have crossed", time.Since(began), 4*time.Minute, 90*time.Second)

			timing.Pause(3*time.Minute - time.Since(began))
			s.line.wantIdle("in minutes 3 to 6", 3*time.Minute, 80)

			s.measureSaves(3 * time.Second)
			timing.Target(t, "takeover", s.takeover(), 2*time.Minute)
			s.wantGit()
		})
	}
}

// measureSaves makes short saves at both sites in turn.
func (s *twoSites) measureSaves(median time.Duration) {
	var times []time.Duration
	for i := range 8 {
		site := [][]*harness.Node{s.near, s.far}[i%2]
		times = append(times, s.crossing(linePatience, site[i/2%len(site)]))
		s.wantOneCrossing(fmt.Sprint("Note-", s.saves), site, [][]*harness.Node{s.far, s.near}[i%2])
		timing.Pause(8 * time.Second)
	}
	slices.Sort(times)
	timing.Target(s.t, "a short save, median", times[len(times)/2], median)
	timing.Target(s.t, "a short save, at worst", times[len(times)-1], 30*time.Second)
}

// wantOneCrossing checks that one node of a site has got a page from the other site, and has passed it on.
func (s *twoSites) wantOneCrossing(name string, from, to []*harness.Node) {
	p, err := from[0].Page(name)
	harness.NoError(s.t, err)
	crossings := 0
	for _, n := range to {
		var path harness.Story
		timing.Eventually(s.t, "the route is noted", func() error { // that follows the storing
			err := n.Get("commits/"+p.Heads[0], &path)
			if err == nil && len(path.Hops) == 0 {
				return errors.New("not yet")
			}
			return err
		})
		for _, hop := range path.Hops {
			if hop.Node == n.Name && slices.ContainsFunc(from, func(f *harness.Node) bool { return f.Name == hop.PulledFrom }) {
				crossings++
			}
		}
	}
	if crossings != 1 {
		s.t.Errorf("%s has crossed the line %d times", name, crossings)
	}
}

// TestLineTroubles: saves cross, and one link remains, on lines that are worse or less predictable.
//
//suite:lines
func TestLineTroubles(t *testing.T) {
	t.Parallel()
	const patience = 15 * time.Minute
	for name, trouble := range map[string]func(*twoSites){
		"5% loss":     func(s *twoSites) { s.line.lose(5); s.restartBehindLine(1540) },
		"large burst": func(s *twoSites) { s.restartBehindLine(16 << 10); timing.Pause(time.Minute) },
		"slows down":  func(s *twoSites) { s.line.throttle(1540); timing.Pause(15 * time.Second) },
		"end hangs":   func(s *twoSites) { s.restartBehindLine(1540); s.bothWays(patience); s.hangNearEnd() },
		"no dials in": func(s *twoSites) { shutIn(s.line.w, s.far[0].Name); s.restartBehindLine(1540) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newTwoSites(t, 4, 1)
			trouble(s)
			t.Logf("saves crossed after %v", s.bothWays(patience).Round(time.Second))
			s.awaitOneLink(patience)
			t.Logf("and later after %v", s.bothWays(patience).Round(time.Second))
			s.wantGit()
		})
	}
}

// hangNearEnd stops the process at the near end of the link. Its kernel goes on accepting connections.
func (s *twoSites) hangNearEnd() {
	timing.Pause(time.Minute) // the link has finished its first comparison
	end := s.awaitOneLink(linePatience)[0]
	harness.NoError(s.t, end.Cmd.Process.Signal(syscall.SIGSTOP))
	s.t.Cleanup(end.Kill)
	s.near = slices.DeleteFunc(s.near, func(n *harness.Node) bool { return n == end })
}

// shutIn drops all connection attempts to a host, as a NAT does.
func shutIn(w *harness.Network, host string) {
	rules := "table ip nat_like { chain in { type filter hook input priority 0; iifname e0 tcp flags syn / syn,ack drop; }; }\n"
	w.Sh("ip netns exec %s nft -f %s", w.Namespace(host), harness.PlainFile(w.T, rules))
}

// useAccounts adds an admin, and closes a folder.
func (s *twoSites) useAccounts() {
	s.near[0].AsOperator("access", "set", "/", "--read", "everyone", "--write", "everyone")
	s.near[0].AsOperator("user", "add", "root", "--role", "admin")
	s.token = regexp.MustCompile(`erwu_\S+`).FindString(s.near[0].AsOperator("user", "token", "root"))
	s.near[0].AwaitOperator("access", "set", "Board", "--read", "users", "--write", "users", "--yes")
	harness.AwaitEqual(s.t, slices.Concat(s.near, s.far)...)
	s.bothWays(timing.Patience)
}

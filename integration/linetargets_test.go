//go:build nightly

package integration

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// TestLineTargets measures sites behind a line of 2,000 bit/s, with accounts, broker and runtime on.
func TestLineTargets(t *testing.T) {
	for _, shape := range [][2]int{{2, 1}, {4, 1}, {9, 1}, {2, 2}, {5, 5}} {
		t.Run(fmt.Sprintf("%d+%d", shape[0], shape[1]), func(t *testing.T) {
			t.Parallel()
			s := newTwoSites(t, shape[0], shape[1], lineFeatures()...)
			began := time.Now()
			s.restartBehindLine(1540)
			s.bothWays(linePatience)
			timing.Target(t, "from the start until saves have crossed", time.Since(began), 90*time.Second)

			timing.Pause(3*time.Minute - time.Since(began))
			before := s.line.carried()
			timing.Pause(3 * time.Minute)
			after := s.line.carried()
			idle := max(after[0]-before[0], after[1]-before[1]) / 180
			t.Logf("idle, minutes 3 to 6: %d B/s", idle)
			if idle > 80 {
				t.Errorf("the idle line carries %d B/s, want at most 80", idle)
			}

			s.measureSaves()
			timing.Target(t, "takeover", s.takeover(), 2*time.Minute)
		})
	}
}

func lineFeatures() []string {
	if os.Getenv("ERWIK_LINE_PLAIN") != "" {
		return nil
	}
	return []string{"--nats", "127.0.0.1:4222", "--runtime", "js"}
}

// measureSaves makes short saves at both sites in turn.
func (s *twoSites) measureSaves() {
	var times []time.Duration
	var sizes []int
	for i := range 8 {
		site := [][]*node{s.near, s.far}[i%2]
		before := s.line.carried()
		times = append(times, s.crossing(linePatience, site[i/2%len(site)]))
		timing.Pause(8 * time.Second)
		sizes = append(sizes, s.line.carried()[i%2]-before[i%2])
	}
	slices.Sort(times)
	slices.Sort(sizes)
	timing.Target(s.t, "a short save, median", times[len(times)/2], 3*time.Second)
	timing.Target(s.t, "a short save, at worst", times[len(times)-1], 30*time.Second)
	s.t.Logf("bytes on the line for a save, median: %d", sizes[len(sizes)/2])
	if sizes[len(sizes)/2] > 1500 {
		s.t.Errorf("a save costs %d bytes; once it would be about 900", sizes[len(sizes)/2])
	}
}

// TestLineTroubles: saves cross, and one link remains, on lines that are worse or less predictable.
func TestLineTroubles(t *testing.T) {
	const patience = 15 * time.Minute
	for name, trouble := range map[string]func(*twoSites){
		"5% loss":     func(s *twoSites) { s.line.lose(5); s.restartBehindLine(1540) },
		"large burst": func(s *twoSites) { s.restartBehindLine(16 << 10); timing.Pause(time.Minute) },
		"slows down":  func(s *twoSites) { s.line.throttle(1540); timing.Pause(15 * time.Second) },
		"no dials in": func(s *twoSites) { s.line.w.shutIn(s.far[0].name); s.restartBehindLine(1540) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newTwoSites(t, 4, 1)
			trouble(s)
			t.Logf("saves crossed after %v", s.bothWays(patience).Round(time.Second))
			s.awaitOneLink(patience)
			t.Logf("and later after %v", s.bothWays(patience).Round(time.Second))
		})
	}
}

// shutIn drops all connection attempts to a host, as a NAT does.
func (w *network) shutIn(host string) {
	rules := "table ip nat_like { chain in { type filter hook input priority 0; iifname e0 tcp flags syn / syn,ack drop; }; }\n"
	w.sh("ip netns exec %s nft -f %s", w.space(host), plainFile(w.t, rules))
}

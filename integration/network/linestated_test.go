//go:build network && nightly

package network

import (
	"fmt"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/timing"
)

// eachShape runs a scene for some numbers of near and far nodes, side by side.
func eachShape(t *testing.T, shapes [][2]int, scene func(t *testing.T, near, far int)) {
	for _, shape := range shapes {
		t.Run(fmt.Sprintf("%d+%d", shape[0], shape[1]), func(t *testing.T) {
			t.Parallel()
			scene(t, shape[0], shape[1])
		})
	}
}

// eachStatedShape runs a scene with stated sites, and with accounts, broker and runtime on.
func eachStatedShape(t *testing.T, scene func(*twoSites)) {
	t.Parallel()
	eachShape(t, [][2]int{{2, 1}, {2, 2}, {5, 5}}, func(t *testing.T, near, far int) {
		s := newStatedSites(t, near, far, "--nats", "127.0.0.1:4222", "--runtime", "js")
		s.useAccounts()
		scene(s)
		s.wantGit()
	})
}

// wantIdle measures for some time what the line carries in its busier direction.
func (l *line) wantIdle(what string, span time.Duration, most int) {
	before := l.carried()
	timing.Pause(span)
	after := l.carried()
	idle := max(after[0]-before[0], after[1]-before[1]) / int(span.Seconds())
	timing.Bound(l.w.T, idle <= most, fmt.Sprintf("idle %s: %d B/s (target %d)", what, idle, most))
}

// TestStatedLineRates: a line slows down step by step, and stays quiet at each rate.
//
//suite:lines
func TestStatedLineRates(t *testing.T) {
	eachStatedShape(t, func(s *twoSites) {
		timing.Pause(time.Minute) // what the start has left over
		for _, kbits := range []int{256, 64} {
			s.line.shape(kbits, 1540)
			timing.Target(s.t, fmt.Sprintf("the first saves at %d kbit/s", kbits), s.bothWays(linePatience), 30*time.Second)
			timing.Pause(15 * time.Second)
			s.line.wantIdle(fmt.Sprintf("at %d kbit/s", kbits), 2*time.Minute, 100)
		}
		timing.Target(s.t, "takeover at 64 kbit/s", s.takeover(), 2*time.Minute)
	})
}

// TestStatedLineFalls: a fast line falls to 2,000 bit/s at once.
//
//suite:lines
func TestStatedLineFalls(t *testing.T) {
	eachStatedShape(t, func(s *twoSites) {
		timing.Pause(time.Minute)
		s.line.throttle(1540)
		timing.Pause(20 * time.Second) // in which all that runs across the line would fill it
		timing.Target(s.t, "the first saves after the fall", s.bothWays(linePatience), 30*time.Second)
		s.measureSaves(10 * time.Second) // until the link is found slow, a decision about main follows each save
		timing.Pause(time.Minute)
		s.line.wantIdle("after the fall", 2*time.Minute, 100)
	})
}

// TestStatedLineStart is TestLineTargets for stated sites.
//
//suite:lines
func TestStatedLineStart(t *testing.T) {
	eachStatedShape(t, func(s *twoSites) {
		began := time.Now()
		s.restartBehindLine(1540)
		s.bothWays(linePatience)
		timing.Target(s.t, "from the start until saves have crossed", time.Since(began), time.Minute)
		timing.Pause(3*time.Minute - time.Since(began))
		s.line.wantIdle("in minutes 3 to 6", 3*time.Minute, 100)
		timing.Target(s.t, "takeover", s.takeover(), 2*time.Minute)
	})
}

// TestThreeStatedSites: two sites have a line each to a third one, and both lines slow down.
//
//suite:lines
func TestThreeStatedSites(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, hostNames(6)...)
	lines := []*line{separate(w, "e3", "e4"), separate(w, "e5", "e6")}
	all := formMesh(w, func(i int) []string { return []string{"--mesh-site", fmt.Sprint("site ", i/2)} })
	for i := range 3 {
		pair := &twoSites{t: t, near: all[2*i:][:2], far: all[(2*i+2)%6:][:2]}
		pair.awaitOneLink(linePatience)
	}
	timing.Pause(time.Minute)
	lines[0].shape(64, 1540)
	lines[1].throttle(1540)
	timing.Pause(20 * time.Second)
	s := &twoSites{t: t, near: all[:2], far: all[2:]}
	timing.Target(t, "the first saves after the fall", s.crossing(linePatience, all[1], all[3], all[5]), 30*time.Second)
	timing.Pause(2 * time.Minute)
	for i, l := range lines {
		l.wantIdle(fmt.Sprintf("on line %d, which two links may cross", i+1), time.Minute, 200)
	}
	s.wantGit()
}

// TestVotersAcrossLine: without stated sites, nodes vote across a line that looks fast. Then it slows down.
//
//suite:lines
func TestVotersAcrossLine(t *testing.T) {
	t.Parallel()
	eachShape(t, [][2]int{{2, 1}, {2, 2}, {4, 1}}, func(t *testing.T, near, far int) {
		s := newTwoSites(t, near, far)
		harness.AwaitVoters(t, s.near[0], (near+far-1)/2*2+1)
		for _, kbits := range []int{256, 64} {
			s.line.shape(kbits, 1540)
			timing.Pause(15 * time.Second)
			s.line.wantIdle(fmt.Sprintf("at %d kbit/s with %+v", kbits, quorumOf(s.near[0])), time.Minute, 3900/4)
		}
		s.line.throttle(1540)
		timing.Pause(20 * time.Second)
		t.Logf("the first saves after the fall: %v", s.bothWays(2*linePatience).Round(time.Second))
		s.wantGit()
	})
}

// TestPushFromFarSite: pushes get their turn across 2,000 bit/s, while somebody saves every 20 s beside the leader.
//
//suite:lines
func TestPushFromFarSite(t *testing.T) {
	t.Parallel()
	s := newStatedSites(t, 2, 1)
	s.restartBehindLine(1540)
	s.bothWays(linePatience)
	var saver sync.WaitGroup
	t.Cleanup(saver.Wait)
	saver.Go(func() {
		for i := 0; task.Sleep(t.Context(), 20*time.Second); i++ {
			if _, _, err := s.near[0].Put(fmt.Sprint("Log-", i), "All is calm.\n"); err != nil {
				t.Error(err)
			}
		}
	})
	for i := range 3 {
		timing.Pause(45 * time.Second)
		c, began := commitPage(s.far[0], "", fmt.Sprint("Report-", i)), time.Now()
		attempts := c.push()
		t.Logf("a push took %d attempts and %v", attempts, time.Since(began).Round(time.Second))
		if attempts > 3 { // two decisions may have been on their way
			t.Error("want at most 3")
		}
	}
	s.wantGit()
}

// TestElection measures how long an idle quorum takes to replace a leader that dies, or hangs.
//
//suite:lines
func TestElection(t *testing.T) {
	t.Parallel()
	all := formMesh(harness.NewNetwork(t, hostNames(3)...), func(int) []string { return nil })
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
		var times []time.Duration
		for round := range 9 {
			harness.AwaitVoters(t, all[0], 3)
			timing.Pause(8*time.Second + time.Duration(round)*230*time.Millisecond) // anywhere between two heartbeats
			leader, began := awaitLeader(t, all...), time.Now()
			harness.NoError(t, leader.Cmd.Process.Signal(signal))
			awaitLeader(t, slices.DeleteFunc(slices.Clone(all), func(n *harness.Node) bool { return n == leader })...)
			times = append(times, time.Since(began).Round(100*time.Millisecond))
			leader.Kill()
			leader.Address = ":8000"
			leader.Start().AwaitReady()
		}
		slices.Sort(times)
		t.Logf("%v: %v", signal, times)
		timing.Target(t, "a new leader, median", times[len(times)/2], 5*time.Second)
	}
	wantGit(t, "", all...)
}

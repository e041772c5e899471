//go:build network && nightly

package network

import (
	"os"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// delay makes each packet take some time across the line. Not every kernel has netem, so the ends of the line become
// TAP devices, between which the test carries the packets. Call it before the line is shaped.
func (l *line) delay(by time.Duration) {
	w, sw := l.w, l.w.Namespace("sw")
	var carriers sync.WaitGroup
	w.T.Cleanup(carriers.Wait)
	w.Sh("ip -n %s link del %s", sw, l.ends[0])
	var taps [2]*os.File
	for i, end := range l.ends {
		taps[i] = openTAP(w.T)
		w.Sh("ip link set %s netns %s name %s", taps[i].Name(), sw, end)
		w.Sh("ip -n %s link set %s master %s up", sw, end, l.bridges[i])
	}
	type packet struct {
		due   time.Time
		bytes []byte
	}
	for i, tap := range taps {
		flying := make(chan packet, 1024)
		carriers.Go(func() {
			defer close(flying)
			for {
				buffer := make([]byte, 2048)
				n, err := tap.Read(buffer)
				if err != nil { // the test has ended
					return
				}
				flying <- packet{time.Now().Add(by), buffer[:n]}
			}
		})
		carriers.Go(func() {
			for p := range flying {
				timing.Pause(time.Until(p.due))
				taps[1-i].Write(p.bytes) // a failure is a lost packet
			}
		})
	}
}

// openTAP returns a new TAP device, under the name of its interface. It is closed when the test ends.
func openTAP(t testing.TB) *os.File {
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	harness.NoError(t, err)
	request, err := unix.NewIfreq("delay%d")
	harness.NoError(t, err)
	request.SetUint16(unix.IFF_TAP | unix.IFF_NO_PI)
	harness.NoError(t, unix.IoctlIfreq(fd, unix.TUNSETIFF, request))
	tap := os.NewFile(uintptr(fd), request.Name())
	t.Cleanup(func() { tap.Close() })
	return tap
}

// TestStatedLineWithDelay: 64 kbit/s, with 300 ms of delay and 2 % of loss each way.
//
//suite:lines
func TestStatedLineWithDelay(t *testing.T) {
	t.Parallel()
	s := newStatedSites(t, 2, 2)
	s.line.delay(300 * time.Millisecond)
	s.line.lose(2)
	s.line.shape(64, 1540)
	timing.Pause(20 * time.Second)
	took := s.bothWays(linePatience)
	if took < 250*time.Millisecond {
		t.Errorf("saves crossed in %v, so the line has no delay", took)
	}
	timing.Target(t, "the first saves", took, 30*time.Second)
	s.measureSaves(3 * time.Second)
	timing.Pause(time.Minute)
	s.line.wantIdle("with delay and loss", 2*time.Minute, 100)
	t.Logf("a push from the far site took %d attempts", commitPage(s.far[0], "", "Report").push())
	timing.Target(t, "takeover", s.takeover(), 2*time.Minute)
	s.wantGit()
}

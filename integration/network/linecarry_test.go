//go:build network

package network

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestStickBesideLine: 50 MB of pages and files wait for a line of 2,000 bit/s, and a pull is under way. Its first frame
// alone would take a quarter of an hour. After a stick has brought all that, the line is free for new edits.
func TestStickBesideLine(t *testing.T) {
	t.Parallel()
	s := newStatedSites(t, 1, 1)
	town, village, stick := s.near[0], s.far[0], t.TempDir()
	village.MustOperate("carry", stick)
	harness.AwaitEqual(t, town, village)

	village.Stop()
	noise := func(bytes int) string { return base64.StdEncoding.EncodeToString(harness.RandomBytes(bytes)) }
	for i := range 8 {
		town.MustPut(fmt.Sprint("Survey-", i), noise(250_000+i))
	}
	film := harness.RandomBytes(48_000_000)
	town.PutFile("film.bin", film)
	town.MustOperate("carry", stick)
	s.line.throttle(1540)
	village.Address = ":8000" // see restartBehindLine
	village.Start().AwaitReady()
	timing.Within(t, linePatience, "the backlog fills the line", func() error {
		if bytes := s.line.carried(); bytes[0] < bytes[1]+3000 {
			return fmt.Errorf("%v bytes have crossed", bytes)
		}
		return nil
	})

	village.MustOperate("carry", stick)
	delivered := time.Now()
	village.AwaitFile("film.bin", film)
	town.MustPut("News", noise(2000)) // too long for a notice, so it needs a pull
	timing.Within(t, linePatience, "a new edit crosses", func() error {
		_, err := village.Page("News")
		return err
	})
	t.Logf("a new edit had crossed %v after the delivery", time.Since(delivered).Round(time.Second))
	s.line.awaitIdle()
	t.Logf("the line was idle after %v", time.Since(delivered).Round(time.Second))
	if report, _ := village.Operate("doctor"); strings.Contains(report, "alarm hostile") {
		t.Errorf("the town is blamed:\n%s", report)
	}
}

// awaitIdle waits for ten seconds in which less than half of a throttled line is used toward the far site.
func (l *line) awaitIdle() {
	l.w.T.Helper()
	since, before := time.Now(), l.carried()[0]
	timing.Within(l.w.T, linePatience, "the line is idle", func() error {
		if now := l.carried()[0]; now-before > 1250 {
			since, before = time.Now(), now
		}
		if quiet := time.Since(since); quiet < 10*time.Second {
			return fmt.Errorf("only for %v", quiet)
		}
		return nil
	})
}

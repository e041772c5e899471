//go:build network

package network

import (
	"encoding/hex"
	"fmt"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestLongPageOverSlowLink: a page that takes far longer than a pull may stand
// still arrives at a node whose only link becomes one of 2,000 bit/s, and arrives
// once: the link, whose acknowledgements wait behind the page, lives on.
func TestLongPageOverSlowLink(t *testing.T) {
	t.Parallel() // it waits for a slow link most of the time
	w := harness.NewNetwork(t, "e1", "e2")
	e1 := w.Node("e1").Start().AwaitReady()
	e2 := w.Node("e2", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e1.MustPut("First", hex.EncodeToString(harness.RandomBytes(17_000))) // too long to go along with its notice: from now on there is a connection for pulls
	harness.AwaitEqual(t, e1, e2)
	w.Throttle("e1", "e2", "2kbit")
	text := hex.EncodeToString(harness.RandomBytes(17_000)) + "\n" // packs to half of it: 68 s
	before := w.Traffic("e1")
	begin := time.Now()
	e1.MustPut("Long", text)
	timing.Within(t, 6*time.Minute, "equal digests", func() error { // asking for the page would bring it another way
		if one, two := e1.MustStatus(), e2.MustStatus(); one.Digest != two.Digest {
			return fmt.Errorf("e2 has %d commits of %d", two.Commits, one.Commits)
		}
		return nil
	})
	took := time.Since(begin).Round(time.Second)
	if p, err := e2.Page("Long"); err != nil || p.Text != text {
		t.Errorf("e2 shows %d bytes of %d, %v", len(p.Text), len(text), err)
	}
	bytes := w.Traffic("e1") - before
	if bytes > 34_000 {
		t.Errorf("%d bytes of IP for a page that packs to 17,000: it came twice", bytes)
	}
	t.Logf("a page of %d bytes came after %v, in %d bytes of IP", len(text), took, bytes)
	wantGit(t, "", e1, e2)
}

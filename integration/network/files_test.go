//go:build network

package network

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

var landed = regexp.MustCompile(`msg="chunk received" chunk=([0-9a-f]{64}) .*bytes=(\d+) kept=(\d+)`)

// fetched reads from a node's log which chunks it has fetched, and how many
// bytes of each.
func fetched(n *harness.Node) (chunks map[string]int, kept int) {
	chunks = make(map[string]int)
	for _, m := range landed.FindAllStringSubmatch(n.Log.String(), -1) {
		size, _ := strconv.Atoi(m[2])
		had, _ := strconv.Atoi(m[3])
		chunks[m[1]] += size
		kept += had
	}
	return chunks, kept
}

// TestFileWhileEditsGoOn copies 50 MiB while pages are saved on all nodes. One
// node is killed in the middle of it: it goes on where it was.
func TestFileWhileEditsGoOn(t *testing.T) {
	t.Parallel()
	w, all := threeHosts(t)
	// The copy to e2 is throttled, so that it is still under way when e2 is killed.
	w.Sh("tc -n %s qdisc add dev p1 root tbf rate 16mbit burst 64k latency 20ms", w.Namespace("sw"))
	data := harness.RandomBytes(50<<20 + 12345)
	stop, ended := make(chan struct{}), make(chan int, 2)
	end := sync.OnceFunc(func() { close(stop) })
	defer end()
	for i, n := range []*harness.Node{all[0], all[2]} {
		go func() {
			saves, pause := 0, time.Duration(0)
			for ; ; saves++ {
				select {
				case <-stop:
					ended <- saves
					return
				case <-time.After(max(pause, 20*time.Millisecond)):
					began := time.Now()
					if _, _, err := n.Put(fmt.Sprintf("Page-%d-%d", i, saves%20), fmt.Sprintf("text %d\n", saves)); err != nil {
						t.Errorf("a save failed: %v", err)
						ended <- saves
						return
					}
					// On a busy machine, a fixed rate of saves would slow the pieces down, and so shrink them.
					pause = 10 * time.Since(began)
				}
			}
		}()
	}
	all[0].PutFile("large.bin", data)
	victim := all[1]
	middle := func() error {
		f, err := victim.File("large.bin")
		if err == nil && (f.Missing > f.Size*9/10 || f.Missing == 0) {
			err = fmt.Errorf("%d bytes of %d are missing", f.Missing, f.Size)
		}
		return err
	}
	timing.Eventually(t, "the copy is under way", middle)
	victim.Kill()
	before, _ := fetched(victim)
	w.Sh("tc -n %s qdisc del dev p1 root", w.Namespace("sw"))
	victim.Log, victim.Address = &harness.Tail{}, ":8000"
	victim.Start().AwaitReady()
	took := victim.AwaitFile("large.bin", data)
	all[2].AwaitFile("large.bin", data)
	end()
	saves := <-ended + <-ended
	harness.AwaitEqual(t, all...)
	after, kept := fetched(victim)
	bytes := 0
	for chunk, size := range after {
		bytes += size
		if before[chunk] > 0 {
			t.Errorf("chunk %s was fetched again", chunk)
		}
	}
	if len(before) == 0 || len(after) == 0 || len(before)+len(after) > 51 || bytes+kept > len(data) {
		t.Errorf("%d chunks before the kill, %d after it with %d bytes", len(before), len(after), bytes)
	}
	t.Logf("%d saves at the same time; killed after %d of 51 chunks; %d bytes more, %d of a chunk that was begun were kept; whole %v after the start",
		saves, len(before), bytes, kept, took.Round(time.Millisecond))
}

// parts is how many bytes of chunks lie half fetched in a node's directory.
func parts(n *harness.Node) (bytes int64) {
	files, _ := filepath.Glob(filepath.Join(n.Dir, "chunks", "part", "*"))
	for _, name := range files {
		if info, err := os.Stat(name); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}

// TestFileOverSlowLink: while 5 MiB cross a link of 2,000 bit/s, which takes
// hours, edits of 1 KiB pass them. When the link is mended the file comes whole,
// from where it was.
//
//suite:timing
func TestFileOverSlowLink(t *testing.T) {
	w := harness.NewNetwork(t, "e1", "e2")
	w.Throttle("e1", "e2", "2kbit")
	e1 := w.Node("e1").Start().AwaitReady()
	e2 := w.Node("e2", "--join", w.IP("e1")+":8000").Start()
	t.Parallel() // only now, so that the slow link comes up while this test waits for its turn
	e2.AwaitReady()
	e1.AwaitNodes(2)
	timing.Eventually(t, "both are linked and slow", func() error {
		for _, n := range []*harness.Node{e1, e2} {
			s, err := n.Status()
			if err != nil {
				return err
			}
			if len(s.Neighbors) != 1 || s.Neighbors[0].State != "slow" {
				return fmt.Errorf("%s: %+v", n.Name, s.Neighbors)
			}
		}
		return nil
	})
	data := harness.RandomBytes(5 << 20)
	arrivals := e2.Watch()
	e1.PutFile("slow.bin", data)
	await := func(commit string) time.Time {
		t.Helper()
		for {
			select {
			case e := <-arrivals:
				if e.Args.Checksum == commit {
					return e.At
				}
			case <-time.After(timing.Patience):
				t.Fatalf("an edit has not come: %s", e2.Log)
			}
		}
	}
	moving := func(from int64) {
		t.Helper()
		timing.Eventually(t, "pieces of the file come", func() error {
			if now := parts(e2); now < from+300 {
				return fmt.Errorf("%d bytes, %d before", now, from)
			}
			return nil
		})
	}
	moving(0)
	var lags []time.Duration
	var pieces []int64
	text := harness.Prose(1000)
	for i := range 4 {
		before := parts(e2)
		begun := time.Now()
		s := e1.MustPut(fmt.Sprintf("Page-%d", i), text[i:])
		lags = append(lags, await(s.Commit).Sub(begun))
		pieces = append(pieces, parts(e2)-before)
		moving(parts(e2))
		timing.Pause(time.Duration(i) * 600 * time.Millisecond) // so that edits come at different moments of a piece
	}
	t.Logf("edits of 1 KiB cross in %v; bytes of the file that arrived at the same time: %v", lags, pieces)
	timing.Target(t, "the slowest edit", slices.Max(lags), 30*time.Second)
	assertNobodyDead(t, e1, e2)
	kept := parts(e2)
	w.Mend("e1", "e2")
	took := e2.AwaitFile("slow.bin", data)
	total := 0
	chunks, had := fetched(e2)
	for _, size := range chunks {
		total += size
	}
	if total+had != len(data) {
		t.Errorf("%d bytes were fetched and %d of chunks that were begun made use of, for a file of %d", total, had, len(data))
	}
	t.Logf("%d bytes had come; the rest %v after the link was mended", kept, took.Round(time.Millisecond))
	wantGit(t, "", e1, e2)
}

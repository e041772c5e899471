//go:build nightly

package mesh

import (
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"
)

var (
	scaleSizes = flag.String("scale", "3,10,30,50", "sizes of the meshes that TestScale simulates")
	scaleOut   = flag.String("scale-out", "", "file that gets the table of TestScale")
)

// TestScale tabulates the cost of a save in healthy meshes of growing size.
//
//suite:scale
func TestScale(t *testing.T) {
	table := "| nodes | notices per save | pulls per save | bytes per node and save | time to the last node |\n|--:|--:|--:|--:|--:|\n"
	for text := range strings.SplitSeq(*scaleSizes, ",") {
		size, err := strconv.Atoi(text)
		if err != nil || size < 2 {
			t.Fatalf("-scale: %q is not a size of 2 or more", text)
		}
		table += scaleRow(t, size)
	}
	t.Log("one save a second; the bytes include heartbeats\n" + table)
	if *scaleOut != "" {
		if err := os.WriteFile(*scaleOut, []byte(table), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// scaleRow simulates one size. Every save must reach every node, with at most two notices for each.
func scaleRow(t *testing.T, size int) string {
	const saves = 20
	w := newWorld(uint64(size))
	for i := range size {
		w.addNode(fmt.Sprint("e", i+1))
	}
	var links []*wirePair
	for i, row := range w.pairs {
		links = append(links, row[i+1:]...)
	}
	for _, p := range links {
		p.exists, p.latency, p.built, p.rate = true, 100*time.Microsecond, 100*time.Microsecond, 100<<20
	}
	w.assemble()
	w.run(30 * time.Second)
	totals := func() (notices, bytes float64) {
		for _, n := range w.nodes {
			notices += float64(n.core.Counters().NoticesSent)
		}
		for _, p := range links {
			bytes += float64(p.bytes[0] + p.bytes[1])
		}
		return notices, bytes
	}
	noticesBefore, bytesBefore := totals()
	pullsBefore := w.pulls
	_, arrived := w.saveEach(w.nodes[size/2], saves)
	notices, bytes := totals()
	notices, bytes = (notices-noticesBefore)/saves, (bytes-bytesBefore)/saves
	var last time.Duration
	for name, delays := range arrived {
		if len(delays) != saves {
			t.Errorf("%d nodes: %s has %d of %d saves", size, name, len(delays), saves)
		}
		for _, d := range delays {
			last = max(last, d)
		}
	}
	if w.failure != "" || notices > float64(2*size) {
		t.Errorf("%d nodes: %.1f notices per save; %s", size, notices, w.failure)
	}
	return fmt.Sprintf("| %d | %.1f | %.1f | %.0f | %v |\n",
		size, notices, float64(w.pulls-pullsBefore)/saves, bytes/float64(size), last.Round(10*time.Microsecond))
}

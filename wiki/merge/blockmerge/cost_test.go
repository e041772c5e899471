package blockmerge_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
)

// TestHardTexts bounds the cost of texts that give each step of the merge the most to do.
//
//suite:timing
func TestHardTexts(t *testing.T) {
	const mostTime, mostMemory = 5 * time.Second, 1 << 30
	size := testsize.Pick(t, 32<<10, 1<<20)
	r := rand.New(rand.NewPCG(1, 1))
	for name, line := range map[string]func(text, i int) string{
		"different lines": func(int, int) string { return fmt.Sprintln("- item", r.IntN(1e9)) },
		"two lines":       func(int, int) string { return fmt.Sprintln("the line is", r.IntN(2)) },
		"one line":        func(int, int) string { return fmt.Sprint(r.IntN(1e4), " ") },
		"all rows change": func(text, i int) string { return fmt.Sprintf("| row %d | %d | and | %d |\n", i, text&1, text&2) },
		"sorted twice":    func(text, i int) string { return fmt.Sprintln("- the item", i*(1+text*100)%60_013) },
		"sections": func(int, int) string {
			return fmt.Sprintf("%.*s part %d\n- item %d\n", 1+r.IntN(3), "###", r.IntN(1e4), r.IntN(1e4))
		},
		"deep lists":      func(_, i int) string { return fmt.Sprintf("%*s item %d\n", i%500*2, "-", r.IntN(1e3)) },
		"deep quotations": func(int, int) string { return fmt.Sprintln(strings.Repeat(">", 8+r.IntN(3)), r.IntN(1e5)) },
		"wrapped anew":    func(text, i int) string { return fmt.Sprint("word", i, []string{"\n", " "}[min(1, i%(5+text))]) },
		"moved and added": func(text, i int) string {
			return fmt.Sprintf("# part %d\n%s", []int{i, 50_000 - i, i}[text], []string{"some text\n", "some text\n", "- an item\n"}[text])
		},
	} {
		t.Run(name, func(t *testing.T) {
			var texts [3]strings.Builder
			for text := range texts {
				for i := 0; texts[text].Len() < size; i++ {
					texts[text].WriteString(line(text, i))
				}
			}
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			start := time.Now()
			mergeOf(t, texts[0].String(), texts[1].String(), texts[2].String())
			timing.Target(t, "merge", time.Since(start), mostTime)
			runtime.ReadMemStats(&after)
			allocated := after.TotalAlloc - before.TotalAlloc
			t.Logf("%d MiB allocated", allocated>>20)
			if allocated > mostMemory {
				t.Errorf("want at most %d MiB", mostMemory>>20)
			}
		})
	}
}

func TestVersion1MergesBeyondTheBudget(t *testing.T) {
	base := strings.Repeat("x\n", 100_001)
	r := mergeOf(t, base, "first\n"+base, base+"last\n")
	if r.Text() != "first\n"+base+"last\n" || len(r.Doubts) != 1 || r.Doubts[0].Cause != blockmerge.TooLarge {
		t.Errorf("%d bytes, with the doubts %v", len(r.Text()), r.Doubts)
	}
}

func TestClientLeaves(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := blockmerge.Merge(ctx, "a b c\n", "x b c\n", "a b y\n"); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

package merge_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/merge"
)

// hardTexts are texts of about size bytes that are hard to compare: what they
// have in common is spread over many places.
func hardTexts(size int) map[string]func() string {
	r := rand.New(rand.NewPCG(1, 1))
	of := func(token func(i int) string) func() string {
		return func() string {
			var text strings.Builder
			for i := 0; text.Len() < size-20; i++ {
				text.WriteString(token(i))
			}
			return text.String()
		}
	}
	number := func(most int) string { return strconv.Itoa(r.IntN(most)) }
	return map[string]func() string{
		"different lines": of(func(int) string { return number(1e9) + "\n" }),
		"short lines":     of(func(int) string { return number(1e4) + "\n" }),
		"two lines":       of(func(int) string { return number(2) + "\n" }),
		"one line":        of(func(int) string { return number(1e4) + " " }),
		"empty lines":     of(func(i int) string { return []string{"\n", "\n", "\n", number(9) + "\n"}[i%4] }),
		"unique lines between equal ones": of(func(i int) string {
			if i%60 == 0 {
				return "unique " + strconv.Itoa(i) + "\n"
			}
			return number(3) + "\n"
		}),
		"most lines changed": of(func(i int) string {
			return []string{"", "new "}[r.IntN(2)] + "line " + strconv.Itoa(i) + []string{"", " new"}[r.IntN(2)] + "\n"
		}),
	}
}

// TestHardTexts bounds the cost of a merge and a diff, with room for a slow computer.
//
//suite:timing
func TestHardTexts(t *testing.T) {
	const mostTime, mostMemory = 5 * time.Second, 160 << 20
	for name, text := range hardTexts(testsize.Pick(t, 32<<10, 1<<20)) {
		t.Run(name, func(t *testing.T) {
			base, a, b := text(), text(), text()
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			start := time.Now()
			three(t, base, a, b)
			if _, _, err := merge.Diff(t.Context(), a, b, 5000); err != nil {
				t.Fatal(err)
			}
			took := time.Since(start)
			runtime.ReadMemStats(&after)
			allocated := after.TotalAlloc - before.TotalAlloc
			timing.Target(t, "merge and diff", took, mostTime)
			if allocated > mostMemory {
				t.Errorf("%d MiB allocated, at most %d", allocated>>20, mostMemory>>20)
			}
		})
	}
}

// leaving is the context of a client that leaves after some looks at it.
type leaving struct {
	context.Context
	looks int
}

func (c *leaving) Err() error {
	if c.looks--; c.looks < 0 {
		return context.Canceled
	}
	return nil
}

func TestClientLeaves(t *testing.T) {
	text := hardTexts(1 << 20)["unique lines between equal ones"]
	base, a, b := text(), text(), text()
	for _, looks := range []int{0, 1, 20} {
		if _, err := merge.Three(&leaving{t.Context(), looks}, base, a, b); !errors.Is(err, context.Canceled) {
			t.Errorf("merge: %v after %d looks", err, looks)
		}
		if _, _, err := merge.Diff(&leaving{t.Context(), looks}, a, b, 10); !errors.Is(err, context.Canceled) {
			t.Errorf("diff: %v after %d looks", err, looks)
		}
	}
}

//go:build !race

package togethersim

import (
	"flag"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
)

var (
	seedCount = flag.Int("together.seeds", 0, "how many seeds TestTogether and TestMeeting run")
	firstSeed = flag.Int("together.first", 0, "the first of them")
)

// setup is one run.
type setup struct {
	seed         int
	events       []event
	withoutGuard bool
	trace        *strings.Builder
}

func random(seed int) *rand.Rand { return rand.New(rand.NewPCG(uint64(seed), 1)) }

// play runs the events, and heals everything. Odd seeds also change single characters.
func (s setup) play() *world {
	all := &history{salt: uint64(s.seed), index: map[storage.Hash]int{}, dropsMarks: s.withoutGuard}
	w := newWorld(all, s.seed%2 == 1)
	w.trace = s.trace
	w.play(s.events)
	w.settle(true)
	return w
}

// verdict has a careful person resolve any conflict, and returns what is wrong then.
func (w *world) verdict() string {
	for round := 0; needsPerson(w.page(w.nodes[0])); round++ {
		if round > 5 {
			return "the conflict stays"
		}
		w.resolveConflict(w.nodes[0])
		w.settle(true)
	}
	text := string(w.page(w.nodes[0]).Text)
	w.say("the end: %q", text)
	w.saw["a deleted word came back"] = w.hasDeleted(text)
	if w.saw["doubled text"] {
		return "doubled at some time"
	}
	if wrong := w.judge(text); wrong != "" {
		return wrong
	}
	for _, t := range w.tabs {
		if string(w.page(t.node).Text) != text || t.text() != text {
			return "nodes or tabs differ"
		}
	}
	return ""
}

// shortened returns the trace of a failing run, without the events that it fails without.
func (s setup) shortened() string {
	for _, size := range []int{32, 8, 2, 1, 1} {
		for i := len(s.events) - size; i >= 0; i -= size {
			fewer := s
			fewer.events = slices.Delete(slices.Clone(s.events), i, min(i+size, len(s.events)))
			if fewer.play().verdict() != "" {
				s = fewer
			}
		}
	}
	s.trace = new(strings.Builder)
	s.play().verdict()
	return s.trace.String()
}

// TestTogether checks that each word that nobody has deleted ends once on the page, whatever fails.
//
//suite:together
func TestTogether(t *testing.T) {
	t.Parallel()
	count := *seedCount
	if count == 0 {
		count = testsize.Pick(t, 50, 500)
	}
	seen := map[string]int{}
	first := testsize.FirstSeed(t, *firstSeed)
	for seed := first; seed < first+count; seed++ {
		s := setup{seed: seed, events: storm(random(seed))}
		w := s.play()
		if wrong := w.verdict(); wrong != "" && !t.Failed() {
			t.Errorf("seed %d: %s\n%s", seed, wrong, s.shortened())
		} else if wrong != "" {
			t.Errorf("seed %d: %s", seed, wrong)
		}
		for what, happened := range w.saw {
			if happened {
				seen[what]++
			}
		}
	}
	t.Logf("of %d runs: %v", count, seen)
	for _, what := range []string{"a takeover of a takeover", "rival hosts", "a lost journal", "a draft was saved", "a conflict"} {
		if count >= 50 && seen[what] == 0 {
			t.Errorf("no run had %s", what)
		}
	}
}

func TestTextDoublesWithoutTheGuard(t *testing.T) {
	t.Parallel()
	for seed := range 50 {
		w := newWorld(&history{salt: uint64(seed), index: map[storage.Hash]int{}, dropsMarks: true}, false)
		w.play(storm(random(seed)))
		if w.saw["doubled text"] {
			return
		}
	}
	t.Error("the simulation does not notice that the guard is off")
}

// TestOneClickAfterFault checks the text that a writer gets who keeps both sides of the conflict.
func TestOneClickAfterFault(t *testing.T) {
	t.Parallel()
	for title, c := range map[string]struct {
		fault kind
		calm  bool
	}{
		"killed":       {killHost, true},
		"split":        {cutHostOff, true},
		"killed, busy": {killHost, false},
		"split, busy":  {cutHostOff, false},
	} {
		t.Run(title, func(t *testing.T) {
			conflicts, doubled := 0, 0
			runs := testsize.Pick(t, 20, 200)
			for i := range runs {
				s := setup{seed: 2 * i, events: oneFault(random(i), c.fault, c.calm)}
				w := s.play()
				n := w.nodes[0]
				before := w.page(n)
				if before.Conflict {
					conflicts++
					check(n.pages.Unite(w.ctx, n.log.Draft(), coedit.Writer{Name: "ann"}))
				}
				switch wrong := w.judge(string(w.page(n).Text)); {
				case wrong == "doubled" && !c.calm && before.Conflict:
					doubled++
				case wrong != "":
					t.Errorf("seed %d: %s in %q", s.seed, wrong, w.page(n).Text)
					for _, v := range before.Versions {
						t.Logf("version: %q %q", v.Text, v.Commit.Message)
					}
				}
			}
			t.Logf("%d runs, %d conflicts, %d unions with a doubled word", runs, conflicts, doubled)
		})
	}
}

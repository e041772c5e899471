package blockmerge_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
)

// checkProperties checks what holds for any three texts.
func checkProperties(t *testing.T, base, a, b string) blockmerge.Result {
	t.Helper()
	r, exchanged := mergeOf(t, base, a, b), mergeOf(t, base, b, a)
	fail := func(what string) {
		t.Helper()
		t.Fatalf("%s\nbase %q\na    %q\nb    %q\ngot  %q", what, base, a, b, choicesOf(r))
	}
	if r.Clean() != exchanged.Clean() || len(r.Doubts) != len(exchanged.Doubts) || r.Clean() && r.Text() != exchanged.Text() {
		fail("the merge depends on which side is which")
	}
	byWords, err := merge.Three(t.Context(), base, a, b)
	check(t, err)
	if len(r.Doubts) > 0 && (!byWords.Clean() || byWords.Text() != r.Text()) {
		fail("a doubt has another text than version 1")
	}
	if byWords.Clean() && !r.Clean() && len(r.Clashes) == 0 {
		fail("a new conflict has no clash")
	}
	var ofA, ofB string
	for _, s := range r.Choices.Sections {
		ofA, ofB = ofA+s.Text+s.A, ofB+s.Text+s.B
	}
	for _, side := range [][2]string{{a, ofA}, {b, ofB}} {
		for _, word := range numberedWord.FindAllString(side[0], -1) {
			if !strings.Contains(base, word) && !strings.Contains(side[1], word) {
				fail("whoever chooses their own versions loses " + word)
			}
		}
	}
	return r
}

var numberedWord = regexp.MustCompile(`w\d+w`)

// writer makes Markdown whose words are all different, so that each can be followed.
type writer struct {
	*rand.Rand
	words int
}

func (w *writer) word() string {
	w.words++
	return fmt.Sprintf("w%dw%s", w.words, []string{"", "", "", "."}[w.IntN(4)])
}

func (w *writer) space() string {
	breaks := []string{"\n", "\n", "\n\n", "\n- ", "\n- ", "\n  - ", "\n\n# ", "\n\n## ", "\n> ", "\n| ", "\n```\n", ":\n- "}
	if w.IntN(3) == 0 {
		return breaks[w.IntN(len(breaks))]
	}
	return " "
}

// text returns spaces and words by turns.
func (w *writer) text(words int) (tokens []string) {
	for range words {
		tokens = append(tokens, w.space(), w.word())
	}
	return tokens
}

func (w *writer) edit(tokens []string) string {
	tokens = slices.Clone(tokens)
	for left := 1 + w.IntN(3); left > 0 && len(tokens) > 0; left-- {
		at := 2 * w.IntN(len(tokens)/2)
		switch w.IntN(4) {
		case 0:
			tokens = slices.Insert(tokens, at, w.text(1+w.IntN(3))...)
		case 1:
			tokens = slices.Delete(tokens, at, min(len(tokens), at+2+2*w.IntN(3)))
		case 2:
			tokens[at] = w.space()
		case 3:
			tokens[at+1] = w.word()
		}
	}
	all := strings.Split(strings.Join(tokens, ""), "\n")
	if w.IntN(3) == 0 {
		from := w.IntN(len(all))
		moved := slices.Clone(all[from:min(len(all), from+1+w.IntN(3))])
		all = slices.Delete(all, from, from+len(moved))
		all = slices.Insert(all, w.IntN(len(all)+1), moved...)
	}
	return strings.Join(all, "\n") + "\n"
}

// TestEachWordStandsOnce: without a question, no word is lost, doubled or back, however lines are cut and moved.
//
//suite:heavy
func TestEachWordStandsOnce(t *testing.T) {
	seeds, clean := testsize.Pick(t, 5000, 100_000), 0
	for seed := range seeds {
		w := &writer{Rand: rand.New(rand.NewPCG(uint64(seed), 1))}
		tokens := w.text(1 + w.IntN(30))
		base, a, b := strings.Join(tokens, "")+"\n", w.edit(tokens), w.edit(tokens)
		r := checkProperties(t, base, a, b)
		if !r.Choices.Clean() {
			continue
		}
		clean++
		for _, word := range numberedWord.FindAllString(base+a+b, -1) {
			want := max(0, strings.Count(a, word)+strings.Count(b, word)-strings.Count(base, word))
			if strings.Count(r.Text(), word) != want {
				t.Errorf("want %s %d times\nbase %q\na    %q\nb    %q\ngot  %q", word, want, base, a, b, r.Text())
				break
			}
		}
	}
	if t.Logf("%d of %d are clean", clean, seeds); clean < seeds/4 {
		t.Error("too few to tell")
	}
}

// TestAppendsMergeAsInVersion1: many add to a log on one base, and are merged one after the other.
func TestAppendsMergeAsInVersion1(t *testing.T) {
	for _, format := range []string{
		"- item %d\n", "1. step %d\n", "12:%02d backup is ok\n", "| %d | ok |\n", "\nParagraph %d.\n", "> said %d\n",
		"- run %d\n- ok\n", "- run %d\n  - ok\n", "\n## Day %d\n\n- ok\n", "\nReport %d:\n- ok\n", "Run %d\nDone.\n",
		"\n```\nrun %d\n```\n", "\n---\n\n### %d\n\ntext\n", "\n> quote %d\n", "- 第%d项\n", "\n**%d**\n\nok\n",
	} {
		for seed := range uint64(testsize.Pick(t, 24, 600)) {
			r := rand.New(rand.NewPCG(seed, 2))
			frame := [][2]string{{"", ""}, {"# Log\n\n", "\n# End\n"}, {"~~~\n", "~~~\n"}}[seed%3]
			add := func(text string) string {
				entry := fmt.Sprintf(format, r.IntN(40))
				if seed%2 == 0 {
					return frame[0] + entry + strings.TrimPrefix(text, frame[0])
				}
				return strings.TrimSuffix(text, frame[1]) + entry + frame[1]
			}
			history := []string{frame[0] + frame[1]}
			for range 8 {
				base, now := history[r.IntN(len(history))], history[len(history)-1]
				edit := add(base)
				want, err := merge.Three(t.Context(), base, edit, now)
				check(t, err)
				if !want.Clean() {
					break
				}
				if got := mergeOf(t, base, edit, now); !got.Choices.Clean() || got.Text() != want.Text() {
					t.Errorf("base %q\na    %q\nb    %q\ngot  %q\nwant %q", base, edit, now, choicesOf(got), strings.ReplaceAll(want.Text(), "\n", "/"))
					break
				}
				history = append(history, want.Text())
			}
		}
	}
}

func FuzzMerge(f *testing.F) {
	for _, e := range slices.Concat(cleanMerges, conflicts, doubts) {
		f.Add(lines(e.base), lines(e.a), lines(e.b))
	}
	f.Add("w1w\n", "w1w\n\n> w2w\n", "- w3w\nw1w\n")
	f.Fuzz(func(t *testing.T, base, a, b string) { checkProperties(t, base, a, b) })
}

package merge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
)

// TestUniqueWords edits texts whose words are all different, so that each word can be
// followed.
func TestUniqueWords(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	words := 0
	word := func() string {
		words++
		return fmt.Sprintf("w%d%s", words, []string{"", "", "", "."}[r.IntN(4)])
	}
	gap := func() string { return []string{" ", " ", " ", " ", "\n", "\n- ", "\n\n"}[r.IntN(7)] }
	edit := func(text []string) string {
		out := slices.Clone(text) // words and gaps by turns
		for range 1 + r.IntN(3) {
			i := r.IntN(len(out)/2) * 2
			switch r.IntN(5) {
			case 0:
				out = slices.Insert(out, i, word(), gap())
			case 1:
				if n := min(2*(1+r.IntN(3)), len(out)-i); n < len(out) {
					out = slices.Delete(out, i, i+n)
				}
			case 2:
				out[i] = word()
			case 3:
				out[i+1] = gap()
			case 4:
				out = slices.Insert(out, i, word(), " ", word(), "\n")
			}
		}
		return strings.Join(out, "")
	}
	clean := 0
	cases := testsize.Pick(t, 2000, 20000)
	for range cases {
		var text []string
		for range 1 + r.IntN(12) {
			text = append(text, word(), gap())
		}
		base, a, b := strings.Join(text, ""), edit(text), edit(text)
		if got := three(t, base, a, b); got.Clean() {
			clean++
			checkMerge(t, base, a, b, got.Text())
		}
	}
	checkShare(t, clean, cases, 0.5)
}

// TestSymmetry merges short texts of few different tokens, which leave most to choose.
func TestSymmetry(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	all := []string{"a", "b", " ", " ", "\n", "\n", "- ", "[ ] ", "[x] ", "```\n", "| ", ". ", "今", "天", "。", "カ", "  ", "1"}
	text := func(n int) []string {
		out := make([]string, n)
		for i := range out {
			out[i] = all[r.IntN(len(all))]
		}
		return out
	}
	edit := func(text []string, added func(int) []string) string {
		out := slices.Clone(text)
		for range r.IntN(4) {
			from := r.IntN(len(out) + 1)
			out = slices.Replace(out, from, min(len(out), from+r.IntN(4)), added(r.IntN(4))...)
		}
		return strings.Join(out, "")
	}
	for range testsize.Pick(t, 3000, 30000) {
		in := text(r.IntN(25))
		checkSymmetry(t, strings.Join(in, ""), edit(in, text), edit(in, text))
	}
}

func checkSymmetry(t *testing.T, base, a, b string) {
	t.Helper()
	if got, want := three(t, base, b, a).WithMarkers("b", "a", 7), three(t, base, a, b); want.Clean() && got != want.Text() {
		t.Fatalf("the merge depends on which side is which\nbase %q\na %q\nb %q\n%q\n%q", base, a, b, got, want.Text())
	}
}

func FuzzThree(f *testing.F) {
	f.Add("1\n2\n", "1\n3\n", "0\n2\n")
	f.Add("", "a", "b\n")
	f.Fuzz(func(t *testing.T, base, a, b string) { checkSymmetry(t, base, a, b) })
}

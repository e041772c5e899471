package merge_test

import (
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/erwik/erwik/internal/lib/testsize"
)

// pages returns real pages of the folder ERWIK_CORPUS, or a few small ones without it.
func pages(t *testing.T) []string {
	t.Helper()
	roots := []string{"testdata"}
	if corpus := os.Getenv("ERWIK_CORPUS"); corpus != "" {
		clone := filepath.Join(t.TempDir(), "tldr")
		if out, err := exec.Command("git", "clone", "-q", "-b", "main", filepath.Join(corpus, "tldr-pages.bundle"), clone).CombinedOutput(); err != nil {
			t.Fatalf("git clone: %v: %s", err, out)
		}
		roots = append(roots, filepath.Join(corpus, "notes"), filepath.Join(clone, "pages", "osx"))
	}
	var all []string
	for _, root := range roots {
		err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || filepath.Ext(path) != ".md" {
				return err
			}
			text, err := os.ReadFile(path)
			if len(text) > 500 {
				all = append(all, string(text))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return all
}

// edit is one everyday edit of a page.
type edit struct {
	kind string // tick, add, correct or delete
	line int    // that is changed, or above which a line is added
	word int    // that is corrected
	text string
}

// draw makes an edit in the lines from first to last, or none if it finds nothing to do.
func draw(r *rand.Rand, lines []string, first, last int) (e edit, ok bool) {
	e.kind = []string{"tick", "add", "correct", "delete"}[r.IntN(4)]
	e.line = first + r.IntN(last-first)
	line := lines[e.line]
	out := slices.Clone(lines)
	switch e.kind {
	case "tick":
		out[e.line] = strings.Replace(line, "- [ ] ", "- [x] ", 1)
	case "add":
		mark := line[:strings.IndexFunc(line+"x", unicode.IsLetter)]
		if !strings.HasPrefix(strings.TrimSpace(mark), "- ") && !strings.HasPrefix(strings.TrimSpace(mark), "* ") {
			return e, false
		}
		e.line++
		out = slices.Insert(out, e.line, mark+"added "+randomWord(r))
	case "correct":
		words := strings.Split(line, " ")
		e.word = r.IntN(len(words))
		letters := []rune(words[e.word])
		if len(letters) < 4 || strings.ContainsFunc(words[e.word], func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsPunct(c) }) {
			return e, false
		}
		i := r.IntN(len(letters) - 1)
		words[e.word] = string(slices.Insert(letters, i, letters[i]))
		out[e.line] = strings.Join(words, " ")
	case "delete":
		if strings.TrimSpace(line) == "" {
			return e, false
		}
		out = slices.Delete(out, e.line, e.line+1)
	}
	e.text = strings.Join(out, "\n")
	return e, out[min(e.line, len(out)-1)] != line || e.kind == "delete"
}

func randomWord(r *rand.Rand) string {
	word := make([]byte, 3+r.IntN(5))
	for i := range word {
		word[i] = byte('a' + r.IntN(26))
	}
	return string(word)
}

// mayConflict reports whether two edits conflict by rule 3.
func mayConflict(lines []string, a, b edit) bool {
	if a.kind > b.kind {
		a, b = b, a
	}
	switch {
	case a.line != b.line || a.kind == "add" || b.kind == "add":
		return false
	case a.kind == "delete" || b.kind == "delete":
		return a.kind != b.kind
	case a.kind == "correct" && b.kind == "correct":
		words := strings.Split(lines[a.line], " ")
		first := words[min(a.word, b.word)]
		return a.word == b.word || max(a.word, b.word)-min(a.word, b.word) == 1 && !strings.ContainsAny(first[len(first)-1:], ".!?")
	}
	before := strings.Join(strings.Split(lines[a.line], " ")[:a.word], " ")
	return strings.HasSuffix(before, "[ ]") // the first word of a task that the other ticked
}

// drawEdits makes edits of one page, each within so many lines of the first one.
func drawEdits(r *rand.Rand, lines []string, count, near int) []edit {
	for {
		var edits []edit
		first, last := 0, len(lines)
		for range 40 {
			e, ok := draw(r, lines, first, last)
			if !ok {
				continue
			}
			if len(edits) == 0 {
				first, last = max(0, e.line-near), min(len(lines), e.line+near+1)
			}
			if edits = append(edits, e); len(edits) == count {
				return edits
			}
		}
	}
}

func TestEverydayPairs(t *testing.T) {
	all := pages(t)
	for _, tt := range []struct {
		name  string
		near  int
		clean float64
	}{{"anywhere", 1 << 20, 0.95}, {"within three lines", 3, 0.85}} {
		t.Run(tt.name, func(t *testing.T) {
			cases := testsize.Pick(t, 200, 1000)
			r := rand.New(rand.NewPCG(1, 2))
			clean := 0
			for i := range cases {
				base := all[r.IntN(len(all))]
				lines := strings.Split(base, "\n")
				edits := drawEdits(r, lines, 2, tt.near)
				a, b := edits[0], edits[1]
				got := three(t, base, a.text, b.text)
				if got.Clean() {
					clean++
					checkMerge(t, base, a.text, b.text, got.Text())
				} else if !mayConflict(lines, a, b) {
					t.Errorf("%s line %d and %s line %d conflict:\n%s", a.kind, a.line, b.kind, b.line, got.WithMarkers("a", "b", 7))
				}
				if i%10 == 0 {
					if want, ok := gitMerge(t, base, a.text, b.text); ok && (!got.Clean() || got.Text() != want) {
						t.Errorf("git merges to\n%s\nnot to\n%s", want, got.WithMarkers("a", "b", 7))
					}
				}
			}
			checkShare(t, clean, cases, tt.clean)
		})
	}
}

func TestEverydayTriples(t *testing.T) {
	const cases = 300
	all := pages(t)
	r := rand.New(rand.NewPCG(1, 3))
	clean := 0
	for range cases {
		base := all[r.IntN(len(all))]
		edits := drawEdits(r, strings.Split(base, "\n"), 3, 1<<20)
		two := three(t, base, edits[0].text, edits[1].text)
		if !two.Clean() {
			continue
		}
		if got := three(t, base, two.Text(), edits[2].text); got.Clean() {
			clean++
			checkMerge(t, base, two.Text(), edits[2].text, got.Text())
		}
	}
	checkShare(t, clean, cases, 0.90)
}

func checkShare(t *testing.T, clean, cases int, want float64) {
	t.Helper()
	share := float64(clean) / float64(cases)
	t.Logf("%.1f %% of %d merges are clean", 100*share, cases)
	if share < want {
		t.Errorf("%.1f %% of %d merges are clean, want %.0f %%", 100*share, cases, 100*want)
	}
}

// checkMerge checks that exchanging the sides changes nothing, and that a clean merge has
// the words that it should.
func checkMerge(t *testing.T, base, a, b, merged string) {
	t.Helper()
	if other := three(t, base, b, a); other.Text() != merged {
		t.Errorf("exchanged sides give\n%s\nnot\n%s", other.Text(), merged)
	}
	if word := wrongWord(base, a, b, merged); word != "" {
		if want, ok := gitMerge(t, base, a, b); ok && want == merged {
			return // one side moved what the other removed
		}
		t.Errorf("word %q is lost, new or back:\nbase %q\na %q\nb %q\nmerged %q", word, base, a, b, merged)
	}
}

// wrongWord returns a word that is not in a merge as often as the changes of both sides ask
// for, or "".
func wrongWord(base, a, b, merged string) string {
	count := map[string][4]int{}
	for i, text := range []string{base, a, b, merged} {
		for _, word := range strings.Fields(text) {
			n := count[word]
			n[i]++
			count[word] = n
		}
	}
	for word, n := range count {
		want := n[1] + n[2] - n[0]
		least, most := want, want
		if n[1] != n[0] && n[2] != n[0] { // perhaps both made the same change
			least, most = min(want, n[1], n[2]), max(want, n[1], n[2])
		}
		if (n[3] < least || n[3] > most) && strings.ContainsFunc(word, unicode.IsLetter) {
			return word
		}
	}
	return ""
}

package merge_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
)

// randomText draws lines of which many repeat, if most is small.
func randomText(r *rand.Rand, n, most int) []string {
	lines := make([]string, n)
	for i := range lines {
		if lines[i] = fmt.Sprintf("line %d\n", r.IntN(most)); most < 1e6 && r.IntN(3) == 0 {
			lines[i] = []string{"\n", "line 0\n", "line 1\n"}[r.IntN(3)]
		}
	}
	return lines
}

func editLines(r *rand.Rand, base []string, most int) []string {
	out := append([]string(nil), base...)
	for range r.IntN(4) {
		at := 0
		if len(out) > 0 {
			at = r.IntN(len(out))
		}
		end := min(len(out), at+r.IntN(3))
		switch r.IntN(4) {
		case 0:
			out = append(out[:at:at], append(randomText(r, 1+r.IntN(2), most), out[at:]...)...)
		case 1:
			out = append(out[:at:at], out[end:]...)
		case 2:
			out = append(out[:at:at], append(randomText(r, end-at, most), out[end:]...)...)
		case 3: // move
			moved := append([]string(nil), out[at:end]...)
			rest := append(out[:at:at], out[end:]...)
			to := r.IntN(len(rest) + 1)
			out = append(rest[:to:to], append(moved, rest[to:]...)...)
		}
	}
	return out
}

func join(r *rand.Rand, lines []string) string {
	text := strings.Join(lines, "")
	if r.IntN(8) == 0 {
		text = strings.TrimSuffix(text, "\n")
	}
	return text
}

// TestAgainstGit compares with `git merge-file` where that merges cleanly. The results are
// the same, but for a few texts that repeat lines.
func TestAgainstGit(t *testing.T) {
	cases := testsize.Pick(t, 30, 500)
	for _, tt := range []struct {
		name            string
		most, different int
	}{{"unique lines", 1e9, 0}, {"repeated lines", 1000, cases / 100}} {
		t.Run(tt.name, func(t *testing.T) {
			r := rand.New(rand.NewPCG(1, 2))
			clean, different := 0, 0
			for range cases {
				lines := randomText(r, r.IntN(30), tt.most)
				base, a, b := join(r, lines), join(r, editLines(r, lines, tt.most)), join(r, editLines(r, lines, tt.most))
				if want, ok := gitMerge(t, base, a, b); ok {
					clean++
					if got := three(t, base, a, b); !got.Clean() || got.Text() != want {
						different++
					}
				}
			}
			t.Logf("%d of %d differ", different, clean)
			if different > tt.different || clean < cases/2 {
				t.Errorf("%d of %d differ, at most %d may", different, clean, tt.different)
			}
		})
	}
}

func gitMerge(t *testing.T, base, a, b string) (text string, clean bool) {
	t.Helper()
	dir := t.TempDir()
	for name, content := range map[string]string{"base": base, "a": a, "b": b} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.Command("git", "merge-file", "-p", "a", "base", "b")
	cmd.Dir = dir
	var out bytes.Buffer
	cmd.Stdout = &out
	err := cmd.Run()
	exit, isExit := errors.AsType[*exec.ExitError](err)
	if err != nil && (!isExit || exit.ExitCode() > 127) {
		t.Fatalf("git merge-file: %v", err)
	}
	return out.String(), err == nil
}

// editMuch changes a share of the lines, takes some out and puts some in.
func editMuch(r *rand.Rand, base []string, share float64) []string {
	var out []string
	for _, line := range base {
		switch x := r.Float64() / share; {
		case x < 0.6:
			out = append(out, fmt.Sprintf("edited %d\n", r.IntN(1e6)))
		case x < 0.8:
		case x < 1:
			out = append(out, line, fmt.Sprintf("added %d\n", r.IntN(1e6)))
		default:
			out = append(out, line)
		}
	}
	return out
}

// TestLargeAgainstGit compares merges of long texts that differ in hundreds of lines
// with git's, as two sides of a long cut may write them.
func TestLargeAgainstGit(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	clean, different := 0, 0
	merges := testsize.Pick(t, 15, 150)
	for i := range merges {
		lines := make([]string, 200+r.IntN(2000))
		for j := range lines {
			if lines[j] = fmt.Sprintf("line %d\n", r.IntN(1e6)); r.IntN(5) == 0 {
				lines[j] = []string{"\n", "}\n", "- \n"}[r.IntN(3)]
			}
		}
		// One side rewrites much of a half, the other a little of the other half.
		half := len(lines) / 2
		a := slices.Concat(editMuch(r, lines[:half], 0.1+0.4*r.Float64()), lines[half:])
		b := slices.Concat(lines[:half], editMuch(r, lines[half:], 0.05))
		if i%3 == 0 { // in turns
			a, b = nil, nil
			for at := 0; at < len(lines); at += 40 {
				block := lines[at:min(at+40, len(lines))]
				quiet, busy := block, block
				if len(block) < 3 {
					a, b = append(a, quiet...), append(b, busy...)
					continue
				}
				busy = slices.Concat(block[:1], editMuch(r, block[1:len(block)-1], 0.2), block[len(block)-1:])
				if at/40%2 == 0 {
					quiet, busy = busy, quiet
				}
				a, b = append(a, quiet...), append(b, busy...)
			}
		}
		base, left, right := strings.Join(lines, ""), strings.Join(a, ""), strings.Join(b, "")
		if want, ok := gitMerge(t, base, left, right); ok {
			clean++
			if got := three(t, base, left, right); !got.Clean() || got.Text() != want {
				different++
			}
		}
	}
	if different > 1 || clean < merges*2/3 {
		t.Errorf("%d of %d differ", different, clean)
	}
}

// TestManySavers merges many edits of different lines, one after the other.
func TestManySavers(t *testing.T) {
	savers := testsize.Pick(t, 100, 1000)
	lines := make([]string, 4*savers)
	for i := range lines {
		lines[i] = fmt.Sprintf("line %d\n", i)
	}
	base := strings.Join(lines, "")
	text := base
	for n, i := range rand.New(rand.NewPCG(7, 8)).Perm(savers) {
		mine := slices.Clone(lines)
		mine[4*i+1] = fmt.Sprintf("saver %d\n", i)
		got := three(t, base, text, strings.Join(mine, ""))
		if !got.Clean() {
			t.Fatalf("saver %d conflicts with %d others, none of whom touched his line", i, n)
		}
		text = got.Text()
	}
	if n := strings.Count(text, "saver"); n != savers {
		t.Errorf("%d of %d lines are there", n, savers)
	}
}

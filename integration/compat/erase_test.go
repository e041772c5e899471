//go:build compat

package compat

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

//suite:long
func TestCompatErase(t *testing.T) {
	t.Parallel()
	withReleases(t, checkEraseShutsOut, fourthRelease)
}

// checkEraseShutsOut: the old release holds the first erasure back, and a preview leaves the way back open.
func checkEraseShutsOut(t *testing.T, old release) {
	a := harness.NewNode(t, "a")
	a.Binary = old.binary
	a.Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address).Start().AwaitReady()
	a.MustPut("Secret", "wrong\n")
	a.MustPut("Other", "stays\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Secret": "wrong\n"}, a, b)
	b.WantRefusal("erwik network forget a", "erase", "page", "Secret", "--yes")
	b.WantRefusal("add --yes", "erase", "page", "Secret")
	for _, binary := range []string{old.binary, ""} {
		for _, n := range []*harness.Node{a, b} {
			n.Stop()
			n.Binary = binary
			n.Start().AwaitReady()
		}
	}
	b.AwaitOutput("has begun", "erase", "page", "Secret", "--yes")
	b.AwaitOutput(`"done": true`, "erase", "ls", "--json")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Other": "stays\n"}, a, b)
	wantShutOut(t, old, a, b)
}

//suite:long
func TestCompatEraseChoices(t *testing.T) {
	t.Parallel()
	withReleases(t, checkChoicesShutOut, fifthRelease)
}

// checkChoicesShutOut: the old release obeys a plain erasure, and holds back one that it would widen.
func checkChoicesShutOut(t *testing.T, old release) {
	a := harness.NewNode(t, "a")
	a.Binary = old.binary
	a.Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address).Start().AwaitReady()
	awaitErasure := func(text, want string, flags ...string) {
		timing.Eventually(t, "erase "+text, func() error {
			erase := exec.Command(b.Executable(), append([]string{"erase", "text", "--yes", "--node", "http://" + b.Address, "--data", b.Dir}, flags...)...)
			erase.Stdin = strings.NewReader(text)
			out, _ := erase.CombinedOutput()
			return harness.Holds(string(out), want)
		})
	}
	a.MustPut("Staff", "Mark and J%C3%BCrgen in Marketing\n")
	awaitErasure("Mark", "erwik network forget a", "--whole-words")
	awaitErasure("Jürgen", "has begun")
	a.AwaitOutput(`"done": true`, "erase", "ls", "--json")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Staff": "Mark and [erased] in Marketing\n"}, a, b)
	a.Stop()
	a.Binary = ""
	a.Start().AwaitReady()
	awaitErasure("Mark", "has begun", "--whole-words")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Staff": "[erased] and [erased] in Marketing\n"}, a, b)
	timing.Eventually(t, "the other node has raised its format", func() error {
		return harness.Holds(string(harness.ContentOf(t, filepath.Join(a.Dir, "format"))), "format 8")
	})
	wantShutOut(t, old, a, b)
}

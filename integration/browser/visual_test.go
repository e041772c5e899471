//go:build browser

package browser

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// These tests need make web-libs. Their steps are scripts beside the editor, because they use its modules, and because
// chromedp cannot drive Firefox.

// runVisual runs such a script, and returns what it has printed.
func runVisual(t *testing.T, script string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "node", append([]string{"../../wiki/web/visual/test/" + script}, args...)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // then it closes its browser
	cmd.WaitDelay = timing.Patience
	if os.Geteuid() == 0 {
		keepPriority(cmd)
	}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// checkCounts reads the counts in the last line of an output. Those in least must reach their value; all others are faults.
func checkCounts(t *testing.T, out string, least map[string]int) {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(out), "\n")
	var counts map[string]int
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &counts); err != nil || len(counts) <= len(least) {
		t.Fatalf("no counts: %v\n%s", err, out)
	}
	for name, count := range counts {
		if want, isWork := least[name]; count < want || !isWork && count > 0 {
			t.Errorf("%s: %d", name, count)
		}
	}
	t.Log(out)
}

func TestVisualEditorInChromium(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "elm", "oak")
	runVisual(t, "paths.mjs", "chromium-headless-shell", "http://"+nodes[0].Address, "http://"+nodes[1].Address)
}

func TestVisualEditorInFirefox(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "elm", "oak")
	runVisual(t, "paths.mjs", "firefox-esr", "http://"+nodes[0].Address, "http://"+nodes[1].Address)
}

// TestVisualEditorOnPages takes the manual and the help pages, or the folders that ERWIK_PAGES lists.
func TestVisualEditorOnPages(t *testing.T) {
	t.Parallel()
	folders := filepath.SplitList(os.Getenv("ERWIK_PAGES"))
	if len(folders) == 0 {
		folders = []string{"../../docs", "../../wiki/starter"}
	}
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	out := runVisual(t, "pages.mjs", append([]string{"http://" + n.Address}, folders...)...)
	checkCounts(t, out, map[string]int{"pages": 30, "words": 30})
}

func TestVisualEditorWithRandomEdits(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	runs := testsize.Pick(t, 20, 200)
	out := runVisual(t, "random.mjs", "http://"+n.Address, "1", strconv.Itoa(runs))
	checkCounts(t, out, map[string]int{"edits": 10 * runs})
}

func TestVisualEditorIsSmall(t *testing.T) {
	t.Parallel()
	bundle, err := os.Stat("../../wiki/web/libs/visual.js.gz")
	if err != nil {
		t.Fatal(err)
	}
	if bundle.Size() > 172_000 {
		t.Errorf("the bundle has %d bytes after gzip", bundle.Size())
	}
}

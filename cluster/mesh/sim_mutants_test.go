//go:build nightly

package mesh

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"
)

var mutant = flag.String("mutant", "", "plant only mistakes whose name contains this")

var mutantShare = flag.Int("mutant-share", 4, "plant each n-th mistake only")

var mutantSeeds = flag.Int("mutant-seeds", 250, "number of simulation seeds that look for each planted mistake")

// scenes are the tests beside the seeds that may find a mistake.
const scenes = "^Test(Uniform|Triangle|Bridge|RemovedNodeReturns|ForgedNotice|SiteBehindLine|LargeBurst)$"

// found is how a planted mistake was noticed.
type found struct {
	by          string
	built, took time.Duration
}

// TestPlantedBugs tests the tests: it builds each mistake into the core, and the
// scenes and seeds that pass without it must fail.
//
//suite:mutants
func TestPlantedBugs(t *testing.T) {
	mistakes := readMistakes(t, *mutant, *mutantShare)
	if *mutant == "" && len(mistakes) < 25 / *mutantShare || len(mistakes) == 0 {
		t.Fatalf("read mistakes: only %d found", len(mistakes))
	}
	dir := t.TempDir()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Minute)
	defer cancel()
	results := make([]found, len(mistakes))
	work := make(chan int, len(mistakes))
	for i := range mistakes {
		work <- i
	}
	close(work)
	done := make(chan error, 2)
	for range 2 {
		go func() {
			for i := range work {
				r, err := hunt(ctx, filepath.Join(dir, mistakes[i].name), mistakes[i])
				if results[i] = r; r.by != "" {
					t.Logf("%-32s built %4.1fs, found in %5.2fs by %s", mistakes[i].name, r.built.Seconds(), r.took.Seconds(), r.by)
				}
				if err != nil {
					done <- fmt.Errorf("%s: %w", mistakes[i].name, err)
					return
				}
			}
			done <- nil
		}()
	}
	for range 2 {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
	caught, total := 0, time.Duration(0)
	for i, r := range results {
		if r.by == "" {
			t.Errorf("%s: not found by the scenes nor by %d seeds", mistakes[i].name, *mutantSeeds)
		} else {
			caught++
		}
		total += r.built + r.took
	}
	t.Logf("%d of %d found (%d %%), %.0fs of work", caught, len(mistakes), 100*caught/max(len(mistakes), 1), total.Seconds())
}

var (
	bySeed  = regexp.MustCompile(`seed \d+: .*`)
	byScene = regexp.MustCompile(`--- FAIL: \S+`)
)

// hunt builds the test binary with one mistake, in a new folder dir. It runs the
// scenes, then the seeds, until one fails.
func hunt(ctx context.Context, dir string, m mistake) (r found, err error) {
	binary, overlay := filepath.Join(dir, "mesh.test"), filepath.Join(dir, "overlay.json")
	if err := writeOverlay(dir, overlay, m); err != nil {
		return r, err
	}
	start := time.Now()
	build := exec.CommandContext(ctx, "go", "test", "-c", "-ldflags=-s -w", "-overlay", overlay, "-o", binary, ".")
	if out, err := build.CombinedOutput(); err != nil {
		return r, fmt.Errorf("build: %w: %s", err, out)
	}
	r.built = time.Since(start)
	start = time.Now()
	for _, args := range [][]string{
		{"-test.failfast", "-test.run", scenes, "-line-seeds", "1"},
		{"-test.run", "^TestSeeds$", "-seeds", fmt.Sprint(*mutantSeeds)},
	} {
		run := exec.CommandContext(ctx, binary, args...)
		run.Env = append(os.Environ(), "ERWIK_TEST_SIZE=full")
		out, err := run.CombinedOutput()
		r.took = time.Since(start)
		if err != nil {
			if r.by = bySeed.FindString(string(out)); r.by == "" {
				r.by = byScene.FindString(string(out))
			}
			break
		}
	}
	return r, os.Remove(binary)
}

// writeOverlay writes the changed files to dir, and the overlay that makes the go
// command read them in place of the originals.
func writeOverlay(dir, overlay string, m mistake) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	replace := make(map[string]string)
	for file, text := range m.files {
		original, err := filepath.Abs(file)
		if err != nil {
			return err
		}
		replace[original] = filepath.Join(dir, file)
		if err := os.WriteFile(replace[original], text, 0o600); err != nil {
			return err
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return err
	}
	return os.WriteFile(overlay, text, 0o600)
}

package integration

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestCorruptionOfEveryFile flips a bit in each file of a data directory in turn, or truncates it. Only the loss of
// a key stops the node, and only damage to the files of pages, objects and kept messages costs data.
// ERWIK_DAMAGE_ROUNDS repeats this with more seeds.
//
//suite:disk
func TestCorruptionOfEveryFile(t *testing.T) {
	t.Parallel()
	intact := harness.NewNode(t, "e1", "--nats", "127.0.0.1:0").Start().AwaitReady()
	keepData(intact)
	tip := harness.Git(t, intact.PushFiles("Zoo.md", "a quokka\n", ".gitignore", "*.tmp\n"), "rev-parse", "HEAD")
	if out, err := harness.Run("token", "--data", intact.Dir); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	intact.Stop()
	harness.AwaitVoters(t, intact.Start().AwaitReady(), 1) // a start turns write-ahead logs into tables
	intact.MustPut("Farm", "a goat\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Farm": "a goat\n"}, intact)
	intact.AwaitResponse("/-/api/v1/search?q=goat", `"Farm"`) // pages wait for a search
	timing.Eventually(t, "a segment of the search index", func() error {
		found, err := filepath.Glob(filepath.Join(intact.Dir, "search/store/*.zap"))
		root, _ := os.ReadFile(filepath.Join(intact.Dir, "search/store/root.bolt"))
		if len(found) == 0 || !bytes.Contains(root, []byte(filepath.Base(found[0]))) {
			return fmt.Errorf("%v, %v", found, err)
		}
		return nil
	})
	intact.Stop()
	if _, err := os.Stat(filepath.Join(intact.Dir, "damaged")); err == nil {
		t.Fatalf("a false alarm: %s", intact.Log)
	}
	rounds := max(1, testsize.Setting(t, "ERWIK_DAMAGE_ROUNDS", 1))
	for _, file := range testsize.Sample(t, 5, filesWithContent(t, intact.Dir)) {
		content := harness.ContentOf(t, filepath.Join(intact.Dir, file))
		for round := range rounds {
			seed := testsize.FirstSeed(t, 0) + round
			t.Run(fmt.Sprint(file, ",", seed), func(t *testing.T) {
				t.Parallel()
				n := harness.NewNode(t, "e1", intact.Args...)
				if err := os.CopyFS(n.Dir, os.DirFS(intact.Dir)); err != nil {
					t.Fatal(err)
				}
				rng := rand.New(rand.NewPCG(uint64(seed), uint64(crc32.ChecksumIEEE([]byte(file)))))
				damaged, at := bytes.Clone(content), rng.IntN(len(content))
				if damaged[at] ^= 1 << rng.IntN(8); rng.IntN(3) == 0 {
					damaged = damaged[:at]
				}
				t.Logf("damaged at byte %d; %d of %d are left", at, len(damaged), len(content))
				if err := os.WriteFile(filepath.Join(n.Dir, file), damaged, 0o600); err != nil {
					t.Fatal(err)
				}
				survivesDamage(t, n, file, tip)
			})
		}
	}
}

func filesWithContent(t *testing.T, dir string) (files []string) {
	err := fs.WalkDir(os.DirFS(dir), ".", func(file string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && len(harness.ContentOf(t, filepath.Join(dir, file))) > 0 {
			files = append(files, file)
		}
		return err
	})
	harness.NoError(t, err)
	return files
}

// newerFormat is damage that cannot be told from the data directory of a later release.
var newerFormat = regexp.MustCompile(`^erwik data directory, format [3-9]\n`)

// intactKey is an operator key that a request can carry.
var intactKey = regexp.MustCompile(`^[^\x00-\x08\x0a-\x1f\x7f]{32,}$`)

func wantRefusal(t *testing.T, n *harness.Node, cause string) {
	t.Helper()
	out, err := n.ExecWithin(time.Minute, harness.Binary(), "serve", "--listen", "127.0.0.1:0", "--data", n.Dir)
	if harness.ExitStatus(err) != 1 || !strings.Contains(string(out), cause) {
		t.Errorf("want a refusal with %q, got %v: %s", cause, err, out)
	}
}

func survivesDamage(t *testing.T, n *harness.Node, file, pushed string) {
	key, _ := os.ReadFile(filepath.Join(n.Dir, "operator.key"))
	if file == "node.key" || !intactKey.Match(bytes.TrimSpace(key)) {
		wantRefusal(t, n, file)
		return
	}
	if text, _ := os.ReadFile(filepath.Join(n.Dir, "format")); newerFormat.Match(text) {
		wantRefusal(t, n, "this file is damaged: delete it")
		if err := os.Remove(filepath.Join(n.Dir, "format")); err != nil {
			t.Fatal(err)
		}
	}
	n.Start().AwaitReady()
	timing.Eventually(t, "a save", func() error { _, _, err := n.Put("After", "after\n"); return err })
	folder, _, _ := strings.Cut(file, "/")
	if folder == "pebble" { // only a neighbor could replace what is lost
		if p, err := n.Page("Zoo"); err == nil && p.Text != "a quokka\n" {
			t.Errorf("the page has %q", p.Text)
		}
		return
	}
	wantDataOrFinding(n, file)
	n.AwaitResponse("/Zoo.md", "a quokka\n")
	n.AwaitResponse("/-/api/v1/search?q=quokka", `"Zoo"`)
	if folder == "git" || folder == "quorum" {
		clone := n.PushFiles("Later.md", "later\n")
		harness.Git(t, clone, "merge-base", "--is-ancestor", pushed, "main")
		harness.Git(t, clone, "cat-file", "-e", "main:Farm.md")
	}
}

// TestDamagedVoter: git goes on by itself after a voter has lost its log, even if it was the only one.
func TestDamagedVoter(t *testing.T) {
	t.Parallel()
	for voters, names := range map[int][]string{1: {"e1", "e2"}, 3: {"e1", "e2", "e3"}} {
		t.Run(fmt.Sprint("of ", voters), func(t *testing.T) {
			t.Parallel()
			all := harness.Mesh(t, names...)
			harness.AwaitVoters(t, all[0], voters)
			clone := all[1].PushFiles("Before.md", "before\n")
			all[0].Stop()
			flip(t, filepath.Join(all[0].Dir, "quorum/log/*.log"))
			all[0].Start().AwaitReady().AwaitResponse("/-/api/v1/doctor", "quorum/ was damaged")
			if voters == 3 {
				timing.Eventually(t, "it votes again", func() error {
					if !strings.Contains(all[0].Log.String(), "has caught up") {
						return fmt.Errorf("%s", all[0].Log)
					}
					return nil
				})
				all[2].Kill() // now its vote is needed
			}
			all[1].PushFiles("After.md", "after\n")
			harness.Git(t, clone, "pull", "-q", "--ff-only", "origin", "main")
		})
	}
}

// TestDoctorDuringElection: a healthy node does not call itself unreachable just after its start.
func TestDoctorDuringElection(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.PushFiles("Home.md", "hello\n")
	n.Stop()
	var report struct {
		Findings []struct{ Level, About, Text string }
	}
	if err := n.Start().AwaitReady().Get("doctor", &report); err != nil {
		t.Fatal(err)
	}
	for _, f := range report.Findings {
		if f.About == "git" && f.Level == "act" {
			t.Error(f.Text)
		}
	}
}

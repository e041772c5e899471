package integration

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// pushFiles commits files, given as pairs of path and text, in a new clone and pushes them. It returns the clone.
func (n *node) pushFiles(pairs ...string) string {
	n.t.Helper()
	clone := n.t.TempDir()
	eventually(n.t, "a clone", func() error { return gitError(tryGit("/", "clone", "-q", n.gitURL(), clone)) })
	for ; len(pairs) > 0; pairs = pairs[2:] {
		path := filepath.Join(clone, pairs[0])
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			n.t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(pairs[1]), 0o644); err != nil {
			n.t.Fatal(err)
		}
	}
	git(n.t, clone, "add", ".")
	git(n.t, clone, "commit", "-qm", "pushed at "+n.name)
	eventually(n.t, "a push", func() error { // it is refused during an election, and after a save
		err := gitError(tryGit(clone, "push", "origin", "main"))
		if err != nil {
			tryGit(clone, "pull", "-q", "--rebase", "origin", "main")
		}
		return err
	})
	return clone
}

func gitError(out string, err error) error {
	if err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// awaitResponse waits until a GET succeeds with a body that contains a text.
func (n *node) awaitResponse(path, want string) {
	n.t.Helper()
	eventually(n.t, n.name+path+" has "+want, func() error {
		status, body, err := n.do("GET", path, nil, nil)
		if err != nil || status != http.StatusOK || !bytes.Contains(body, []byte(want)) {
			return fmt.Errorf("status %d, %v: %s", status, err, body)
		}
		return nil
	})
}

// TestCorruptionOfEveryFile flips a bit in each file of a data directory in turn, or truncates it. Only the loss of
// a key stops the node, and only damage to the files of pages, objects and kept messages costs data.
// ERWIK_DAMAGE_ROUNDS repeats this with more seeds.
//
//suite:disk
func TestCorruptionOfEveryFile(t *testing.T) {
	t.Parallel()
	intact := newNode(t, "e1", "--nats", "127.0.0.1:0").start().awaitReady()
	intact.keepData()
	tip := git(t, intact.pushFiles("Zoo.md", "a quokka\n", ".gitignore", "*.tmp\n"), "rev-parse", "HEAD")
	if out, err := run("token", "--data", intact.dir); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	intact.stop()
	voting(t, intact.start().awaitReady(), 1) // a start turns write-ahead logs into tables
	intact.mustPut("Farm", "a goat\n")
	sameMain(t, patience, map[string]string{"Farm": "a goat\n"}, intact)
	eventually(t, "a segment of the search index", func() error {
		found, err := filepath.Glob(filepath.Join(intact.dir, "search/store/*.zap"))
		root, _ := os.ReadFile(filepath.Join(intact.dir, "search/store/root.bolt"))
		if len(found) == 0 || !bytes.Contains(root, []byte(filepath.Base(found[0]))) {
			return fmt.Errorf("%v, %v", found, err)
		}
		return nil
	})
	intact.stop()
	if _, err := os.Stat(filepath.Join(intact.dir, "damaged")); err == nil {
		t.Fatalf("a false alarm: %s", intact.log)
	}
	rounds, _ := strconv.Atoi(os.Getenv("ERWIK_DAMAGE_ROUNDS"))
	err := fs.WalkDir(os.DirFS(intact.dir), ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(intact.dir, file))
		for seed := 0; seed < max(rounds, 1) && len(content) > 0; seed++ {
			t.Run(fmt.Sprint(file, ",", seed), func(t *testing.T) {
				t.Parallel()
				n := newNode(t, "e1", intact.args...)
				if err := os.CopyFS(n.dir, os.DirFS(intact.dir)); err != nil {
					t.Fatal(err)
				}
				rng := rand.New(rand.NewPCG(uint64(seed), uint64(crc32.ChecksumIEEE([]byte(file)))))
				damaged, at := bytes.Clone(content), rng.IntN(len(content))
				if damaged[at] ^= 1 << rng.IntN(8); rng.IntN(3) == 0 {
					damaged = damaged[:at]
				}
				t.Logf("damaged at byte %d; %d of %d are left", at, len(damaged), len(content))
				if err := os.WriteFile(filepath.Join(n.dir, file), damaged, 0o600); err != nil {
					t.Fatal(err)
				}
				survivesDamage(t, n, file, tip)
			})
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// newerFormat is damage that cannot be told from the data directory of a later release.
var newerFormat = regexp.MustCompile(`^erwik data directory, format [3-9]\n`)

func wantRefusal(t *testing.T, n *node, cause string) {
	t.Helper()
	out, err := exec.Command("timeout", "60", erwik, "serve", "--listen", "127.0.0.1:0", "--data", n.dir).CombinedOutput()
	if exitStatus(err) != 1 || !strings.Contains(string(out), cause) {
		t.Errorf("want a refusal with %q, got %v: %s", cause, err, out)
	}
}

func survivesDamage(t *testing.T, n *node, file, pushed string) {
	key, _ := os.ReadFile(filepath.Join(n.dir, "operator.key"))
	if file == "node.key" || len(key) < 32 {
		wantRefusal(t, n, file)
		return
	}
	if text, _ := os.ReadFile(filepath.Join(n.dir, "format")); newerFormat.Match(text) {
		wantRefusal(t, n, "this file is damaged: delete it")
		if err := os.Remove(filepath.Join(n.dir, "format")); err != nil {
			t.Fatal(err)
		}
	}
	n.start().awaitReady()
	eventually(t, "a save", func() error { _, _, err := n.put("After", "after\n"); return err })
	folder, _, _ := strings.Cut(file, "/")
	if folder == "pebble" { // only a neighbor could replace what is lost
		if p, err := n.page("Zoo"); err == nil && p.Text != "a quokka\n" {
			t.Errorf("the page has %q", p.Text)
		}
		return
	}
	n.wantDataOrFinding(file)
	n.awaitResponse("/Zoo.md", "a quokka\n")
	n.awaitResponse("/-/api/v1/search?q=quokka", `"Zoo"`)
	if folder == "git" || folder == "quorum" {
		clone := n.pushFiles("Later.md", "later\n")
		git(t, clone, "merge-base", "--is-ancestor", pushed, "main")
		git(t, clone, "cat-file", "-e", "main:Farm.md")
	}
}

// TestDamagedVoter: git goes on by itself after a voter has lost its log, even if it was the only one.
func TestDamagedVoter(t *testing.T) {
	t.Parallel()
	for voters, names := range map[int][]string{1: {"e1", "e2"}, 3: {"e1", "e2", "e3"}} {
		t.Run(fmt.Sprint("of ", voters), func(t *testing.T) {
			t.Parallel()
			all := mesh(t, names...)
			voting(t, all[0], voters)
			clone := all[1].pushFiles("Before.md", "before\n")
			all[0].stop()
			flip(t, filepath.Join(all[0].dir, "quorum/log/*.log"))
			all[0].start().awaitReady().awaitResponse("/-/api/v1/doctor", "quorum/ was damaged")
			if voters == 3 {
				eventually(t, "it votes again", func() error {
					if !strings.Contains(all[0].log.String(), "has caught up") {
						return fmt.Errorf("%s", all[0].log)
					}
					return nil
				})
				all[2].kill() // now its vote is needed
			}
			all[1].pushFiles("After.md", "after\n")
			git(t, clone, "pull", "-q", "--ff-only", "origin", "main")
		})
	}
}

// TestLeaderWithFullDisk: another node leads, and the full one catches up when it has space again.
func TestLeaderWithFullDisk(t *testing.T) {
	t.Parallel()
	var all []*node
	byName := map[string]*node{}
	for _, name := range []string{"e1", "e2", "e3"} {
		n := newNode(t, name)
		disk := filepath.Dir(n.dir)
		if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk).CombinedOutput(); err != nil {
			t.Fatalf("this test mounts small file systems and needs root: %v: %s", err, out)
		}
		t.Cleanup(func() { exec.Command("umount", "-l", disk).Run() })
		if len(all) > 0 {
			n.args = []string{"--join", all[0].address}
		}
		all, byName[name] = append(all, n.start().awaitReady()), n
	}
	voting(t, all[0], 3)
	var status struct{ Leader string }
	eventually(t, "a leader", func() error {
		if err := all[0].get("status", &status); err != nil || byName[status.Leader] == nil {
			return fmt.Errorf("%+v, %v", status, err)
		}
		return nil
	})
	full, healthy := byName[status.Leader], all[0]
	if healthy == full {
		healthy = all[1]
	}
	ballast := filepath.Join(filepath.Dir(full.dir), "ballast")
	if err := os.WriteFile(ballast, make([]byte, 50<<20), 0o600); err != nil {
		t.Fatal(err)
	}
	full.awaitResponse("/-/api/v1/doctor", "does not vote about the history: storage: disk nearly full")
	texts := map[string]string{"Saved": "saved\n", "Pushed": "pushed\n"}
	healthy.mustPut("Saved", texts["Saved"])
	healthy.pushFiles("Pushed.md", texts["Pushed"])
	sameMain(t, patience, texts, healthy)
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	sameMain(t, patience, texts, all...)
	healthy.kill() // now its vote is needed
	full.pushFiles("Again.md", "again\n")
}

// TestDoctorDuringElection: a healthy node does not call itself unreachable just after its start.
func TestDoctorDuringElection(t *testing.T) {
	t.Parallel()
	n := newNode(t, "e1").start().awaitReady()
	n.pushFiles("Home.md", "hello\n")
	n.stop()
	var report struct {
		Findings []struct{ Level, About, Text string }
	}
	if err := n.start().awaitReady().get("doctor", &report); err != nil {
		t.Fatal(err)
	}
	for _, f := range report.Findings {
		if f.About == "git" && f.Level == "act" {
			t.Error(f.Text)
		}
	}
}

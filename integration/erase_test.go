package integration

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/canary"
	"github.com/erwik/erwik/internal/lib/timing"
)

const leakedText = "zq7kfplm2xw9vbnr4tj"

func eraseLeak(n *harness.Node) string {
	n.T.Helper()
	cmd := exec.Command(harness.Binary(), "erase", "text", "--yes", "--reason", "leaked", "--node", "http://"+n.Address, "--data", n.Dir)
	cmd.Stdin = strings.NewReader("\ufeff" + leakedText + "\r\n")
	out, err := cmd.CombinedOutput()
	if err != nil || harness.Contains(out, leakedText) {
		n.T.Fatalf("%v: %s", err, out)
	}
	return string(out)
}

func wantNoLeak(t *testing.T, dir string) {
	t.Helper()
	if hits, err := canary.Find(dir, leakedText); err != nil || hits != nil {
		t.Errorf("%s has the text in %v: %v", dir, hits, err)
	}
}

// awaitNoLeak trusts the nodes' word that they are done, and then checks disks, logs and a clone.
func awaitNoLeak(t *testing.T, texts map[string]string, nodes ...*harness.Node) (clone string) {
	t.Helper()
	for _, n := range nodes {
		n.AwaitOutput(`"done": true`, "erase", "ls", "--json")
		wantNoLeak(t, n.Dir)
		if strings.Contains(n.Log.String(), leakedText) {
			t.Errorf("the log of %s has the text: %s", n.Name, n.Log)
		}
	}
	harness.AwaitEqual(t, nodes...)
	harness.AwaitSameMain(t, timing.Patience, texts, nodes...)
	clone = t.TempDir()
	harness.Git(t, clone, "clone", "-q", nodes[len(nodes)-1].GitURL(), ".")
	harness.Git(t, clone, "fsck", "--strict")
	if strings.Contains(harness.Git(t, clone, "cat-file", "--batch-all-objects", "--batch"), leakedText) {
		t.Error("a new clone has the text")
	}
	return clone
}

// TestErasedEverywhere lets a text in by every way.
func TestErasedEverywhere(t *testing.T) {
	t.Parallel()
	text := func(way, secret string) string {
		return "# " + way + " " + secret + "\n\n" + strings.Repeat("Words that stay. ", 20) + "End.\n"
	}
	synced, backups := harness.SourceDir(t, "Note.md", text("Synced/Note", leakedText)), t.TempDir()
	e1 := harness.NewNode(t, "e1", "--folder", synced+"=Synced", "--log-level", "debug").Start().AwaitReady()
	e2 := harness.NewNode(t, "e2", "--join", e1.Address, "--backup-dir", backups).Start().AwaitReady()
	e1.MustPut("Saved", text("Saved", leakedText))
	e1.Stop() // a start moves the log into a table
	e1.Start().AwaitReady()
	e2.AwaitFinding(`ok +backup: .* old`) // while a file is on its way, the backup would be incomplete
	e1.PutFile("key.txt", []byte("key "+leakedText))
	e1.Expect("POST", "/-/api/v1/comments/Saved", `{"text": "is it `+leakedText+`?"}`, "200")
	source := harness.SourceDir(t, "Imported.md", text("Imported", leakedText))
	e1.MustOperate("import", source)
	oldClone := e1.PushFiles("Pushed.md", text("Pushed", leakedText), ".gitignore", "*.tmp\n")
	before, after := map[string]string{}, map[string]string{}
	for _, way := range []string{"Saved", "Imported", "Pushed", "Synced/Note"} {
		before[way], after[way] = text(way, leakedText), text(way, "[erased]")
	}
	harness.AwaitSameMain(t, timing.Patience, before, e1)
	harness.AwaitEqual(t, e1, e2)
	timing.Eventually(t, "the scanner finds the text in each layer", func() error {
		hits, err := canary.Find(e1.Dir, leakedText)
		for _, layer := range []string{"raw", "table", "log", "pack", "index"} {
			if !slices.ContainsFunc(hits, func(h canary.Hit) bool { return h.Layer == layer }) {
				return fmt.Errorf("not in %s, only in %v: %w", layer, hits, err)
			}
		}
		return nil
	})
	oldBackup, _, _ := e1.BackUp()

	erasedAt := time.Now().UTC().Format("20060102T150405Z")
	harness.WantText(t, eraseLeak(e1), "5 revisions", "main is rewritten", "change a password")
	clone := awaitNoLeak(t, after, e1, e2) // e2 builds main only now
	wantNoLeak(t, synced)
	harness.WantText(t, string(harness.ContentOf(t, filepath.Join(clone, ".gitignore"))), "*.tmp")
	e1.AwaitOutput("e2 has an older backup: erwik-", "erase", "ls")
	timing.Until(t, "a new backup is written", func() bool {
		files, _ := filepath.Glob(filepath.Join(backups, "*.backup"))
		isNew := func(file string) bool { return file[strings.LastIndexByte(file, '-')+1:] > erasedAt }
		return len(files) > 1 && slices.ContainsFunc(files[1:], isNew) // on a slow machine, the import has had its own
	})

	harness.Git(t, oldClone, "pull", "-q", "--no-edit", "--allow-unrelated-histories", "-X", "ours")
	if out, err := harness.TryGit(oldClone, "push"); err == nil || !strings.Contains(out, "erase") && !strings.Contains(out, "erasure") {
		t.Errorf("the push of an old clone: %v: %s", err, out)
	}
	e1.MustOperate("import", source)
	e3 := harness.NewNode(t, "e3", "--join", e1.Address)
	if out, err := harness.Run("restore", oldBackup, "--as-new", "--data", e3.Dir); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	awaitNoLeak(t, after, e3.Start().AwaitReady(), e1, e2)
}

// TestErasureSurvivesKillAndRepair: one node is killed as it begins, and the other has set a database aside.
func TestErasureSurvivesKillAndRepair(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	e1, e2 := all[0], all[1]
	saved := e1.MustPut("Servers", leakedText+"\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Servers": leakedText + "\n"}, all...)
	repair := func(n *harness.Node) {
		n.Kill()
		harness.NoError(t, os.WriteFile(filepath.Join(n.Dir, "repair"), nil, 0o600))
		n.Start().AwaitReady()
	}
	repair(e2)
	eraseLeak(e1)
	repair(e1)
	e1.WantRead("/Servers?rev="+saved.Commit, 410, "operator")
	awaitNoLeak(t, map[string]string{"Servers": "[erased]\n"}, all...)
}

func TestErasureWaitsForMirror(t *testing.T) {
	t.Parallel()
	mirror := t.TempDir()
	harness.Git(t, mirror, "init", "-q", "--bare", "-b", "main")
	harness.Git(t, mirror, "config", "receive.denyNonFastForwards", "true")
	e1 := harness.NewNode(t, "e1").Start().AwaitReady()
	e1.MustPut("Router", leakedText)
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Router": leakedText}, e1)
	e2 := harness.NewNode(t, "e2", "--join", e1.Address, "--mirror", "file://"+mirror).Start().AwaitReady()
	timing.Eventually(t, "the mirror has the page", func() error {
		_, err := harness.TryGit(mirror, "show", "main:Router.md")
		return err
	})
	harness.WantText(t, eraseLeak(e1), mirror+" (e2)")
	e1.AwaitOutput(mirror+" of e2 may still have it", "erase", "ls")
	e2.Stop()
	harness.Git(t, mirror, "config", "receive.denyNonFastForwards", "false")
	e2.Start()
	e1.AwaitOutput(`"done": true`, "erase", "ls", "--json")
	harness.WantText(t, harness.Git(t, mirror, "show", "main:Router.md"), "[erased]")
}

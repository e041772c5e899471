package integration

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// These tests damage what a node stores besides pages. It comes back, or doctor names it and its remedy works.

const keptCount = 20

func film() string { return strings.Repeat("a long film\n", 10_000) }

// keepData stores an attachment, an object and kept messages.
func keepData(n *harness.Node) {
	n.T.Helper()
	n.MustOperate("topic", "keep", "orders.>")
	putFilm(n)
	n.PutFile("poster.png", []byte("a poster"))
	for i := range keptCount {
		n.AwaitHTTP(http.StatusOK, "", "POST", "/-/api/v1/topics/orders.new", fmt.Sprint("order ", i), nil)
	}
}

func putFilm(n *harness.Node) {
	n.AwaitHTTP(http.StatusOK, "object", "PUT", "/-/api/v1/kv/films/intro", film(), nil)
}

// checkData returns an error unless the node serves all that keepData has stored.
func checkData(n *harness.Node) error {
	if status, body, err := n.Do("GET", "/-/api/v1/kv/films/intro", nil, nil); err != nil || string(body) != film() {
		return fmt.Errorf("the object: status %d, %v: %.200s", status, err, body)
	}
	out, err := n.ExecWithin(30*time.Second, harness.Binary(), "topic", "sub", "orders.>", "--from", "start", "--count", fmt.Sprint(keptCount),
		"--node", "http://"+n.Address)
	if err != nil || len(regexp.MustCompile(`(?m)^order \d+$`).FindAllString(out, -1)) != keptCount {
		return fmt.Errorf("the messages: %v: %s", err, out)
	}
	return nil
}

// wantDataOrFinding is for a node without neighbors, after damage to one file.
func wantDataOrFinding(n *harness.Node, file string) {
	n.T.Helper()
	switch {
	case strings.HasPrefix(file, "chunks/") && strings.HasSuffix(file, fmt.Sprintf("%x", sha256.Sum256([]byte("a poster")))[2:]):
		n.AwaitFinding(`(ACT|note) +files: .*poster.png`)
	case strings.HasPrefix(file, "blobs/"):
		n.AwaitFinding(`ACT +blobs: lost.*erwik://films/intro`)
	case strings.HasPrefix(file, "topics/") && strings.HasSuffix(file, ".log"):
		n.AwaitFinding(`ACT +kept messages: orders.>.* cannot be read`)
	case strings.HasPrefix(file, "topics/"):
		timing.Eventually(n.T, "all data", func() error { return checkData(n) })
	}
}

// flipBit damages the middle of all files of the node that match a pattern.
func flipBit(n *harness.Node, pattern string) {
	n.T.Helper()
	files, _ := filepath.Glob(filepath.Join(n.Dir, pattern))
	if len(files) == 0 {
		n.T.Fatalf("%s has no %s", n.Name, pattern)
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err == nil {
			content[len(content)/2] ^= 4
			err = os.WriteFile(file, content, 0o600)
		}
		if err != nil {
			n.T.Fatal(err)
		}
	}
}

// restoreFrom replaces the data directory of a stopped node, and returns what the command prints.
func restoreFrom(n *harness.Node, backup string, flags ...string) string {
	n.T.Helper()
	n.Dir = filepath.Join(n.T.TempDir(), "restored")
	return n.MustOperate(append([]string{"restore", backup, "--strict=false"}, flags...)...)
}

func TestDamagedDataComesBack(t *testing.T) {
	t.Parallel()
	a := harness.NewNode(t, "e1", "--nats", "127.0.0.1:0").Start().AwaitReady()
	keepData(a) // before the second node joins, and without a runtime
	b := harness.NewNode(t, "e2", "--nats", "127.0.0.1:0", "--join", a.Address).Start().AwaitReady()
	b.AwaitFinding(`ok +blobs: 1 .*1 of them on this node`)
	b.AwaitFinding(fmt.Sprint(`ok +kept messages: `, keptCount))
	b.AwaitFile("poster.png", []byte("a poster"))
	for _, n := range []*harness.Node{b, a} {
		n.Stop()
		flipBit(n, "chunks/??/*")
		for _, pattern := range []string{"blobs/pinned/*", "topics/*/*.log", "topics/*/origin.json"} {
			flipBit(n, pattern)
		}
		n.Start().AwaitReady()
		n.AwaitFinding(`note +files: .*replaced since: poster.png`)
		n.AwaitFinding(`note +blobs: damaged on this disk, and replaced`)
		n.AwaitFinding(`note +kept messages: orders.>.*repaired with 1 message`)
		n.AwaitWell()
	}
	b.Stop()
	timing.Eventually(t, "all data without the neighbor", func() error { return checkData(a) })
}

func TestRemediesForLostData(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "js")[0]
	keepData(n)
	source := filepath.Join(harness.SourceDir(t, "hello.js", harness.Returning("hi")), "hello.js")
	n.MustOperate("run", source)
	whole, about, warnings := n.BackUp()
	if about.Incomplete != 0 || len(about.Inventory.Holds) != 3 || warnings != "" {
		t.Errorf("%+v: %s", about.Inventory, warnings)
	}
	n.Stop()
	flipBit(n, "blobs/pinned/*")
	flipBit(n, "topics/*/*.log")

	lacking, about, warnings := n.BackUp("--messages=false")
	harness.WantText(t, warnings, "1 object (erwik://films/intro)", "1 service version (hello v1-", "orders.>")
	if about.Incomplete != 2 || about.Name != "e1" {
		t.Errorf("%+v", about)
	}
	restored := restoreFrom(harness.NewNode(t, "copy"), lacking)
	harness.WantText(t, restored, "erwik://films/intro", "hello v1-", "orders.>", "--name e1", "\nthe backup is incomplete\n")
	n.WantRefusal("\nthe backup is incomplete\n.*it was written", "backup", lacking+"2")
	harness.NewNode(t, "strict").WantRefusal("restored 0 pages.*All that it has is restored", "restore", lacking+"2")
	if restored = restoreFrom(harness.NewNode(t, "whole"), whole); strings.Contains(restored, "incomplete") {
		t.Errorf("a whole backup is restored with: %s", restored)
	}
	if _, about, warnings = n.BackUp(); about.Incomplete != 3 {
		t.Errorf("%+v: %s", about, warnings)
	}

	n.Start().AwaitReady()
	harness.WantText(t, n.AwaitFinding(`ACT +blobs: lost.*object erwik://films/intro`), "erwik kv put")
	putFilm(n)
	harness.WantText(t, n.AwaitFinding(`ACT +blobs: lost.*service version hello`), "erwik run")
	n.MustOperate("run", source)
	_, accepted, _ := strings.Cut(n.AwaitFinding(`ACT +kept messages: .*message \d+ cannot be read`), "touch ")
	if err := os.WriteFile(strings.Trim(accepted, "'"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	n.AwaitWell()
	n.AwaitServed("hello/", "hi")

	n.Stop()
	restoreFrom(n, whole)
	hosting := n.Args
	n.Args = nil
	harness.WantText(t, n.Start().AwaitReady().AwaitFinding(`ACT +service hello: it runs nowhere`), "--runtime js")
	harness.WantText(t, n.AwaitFinding(`note +kept messages: this node runs no broker`), "--runtime")
	n.Stop()
	n.Start(hosting...).AwaitReady().AwaitWell()
	n.AwaitServed("hello/", "hi")
	timing.Eventually(t, "all data of the backup", func() error { return checkData(n) })
}

func TestRemedyForDamagedAttachment(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.PutFile("海报.png", []byte("a poster"))
	flipBit(n, "chunks/??/*")
	harness.WantText(t, n.AwaitFinding(`ACT +files: the disk has damaged or lost a revision of 海报.png`), "erwik file put")
	n.PutFile("again.png", []byte("a poster"))
	n.AwaitWell()
	n.AwaitFile("海报.png", []byte("a poster"))
}

func TestRemedyForFoundersBackup(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	all[1].MustPut("Plan", "kept\n")
	backup, _, _ := all[0].BackUp()
	content, err := os.ReadFile(backup)
	harness.NoError(t, err)
	key, err := os.ReadFile(filepath.Join(all[1].Dir, "operator.key"))
	harness.NoError(t, err)
	all[1].PutFile("e1.bin", content)
	all[1].PutFile("op.txt", key)
	remedy := all[1].AwaitFinding(`ACT +secrets: .*a backup of e1`)
	harness.WantText(t, remedy, "Stop e1", "let it join e2")
	harness.WantText(t, all[1].AwaitFinding(`ACT +secrets: .*this node's operator key: op.txt`), "delete operator.key")
	all[0].AwaitFile("op.txt", key)
	all[0].Stop()
	backup, _, _ = all[0].BackUp()
	restoreFrom(all[0], backup, "--as-new", "--end-logins")
	all[0].Start("--join", all[1].Address).AwaitReady()
	harness.AwaitEqual(t, all...)
	runPrinted(all[1], remedy, "Then run")
	all[1].Stop()
	harness.NoError(t, os.Remove(filepath.Join(all[1].Dir, "operator.key")))
	all[1].Start().AwaitReady()
	for _, n := range all {
		n.AwaitNodes(2)
		n.AwaitResponse("/Plan.md", "kept")
		n.AwaitFinding(`note +secrets: .*which is no member`)
		n.AwaitWell()
	}
}

func TestRemedyForClonedNode(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	original, clone := all[1], harness.NewNode(t, "e2")
	original.Stop()
	if err := os.CopyFS(clone.Dir, os.DirFS(original.Dir)); err != nil {
		t.Fatal(err)
	}
	original.Start().AwaitReady()
	clone.Start().AwaitReady().MustPut("Cloned", "saved at the clone\n")
	timing.Eventually(t, "an alarm", func() error {
		first, _ := original.Operate("doctor")
		second, _ := clone.Operate("doctor")
		if !regexp.MustCompile(`alarm twin.*\n.*erwik backup.*erwik restore .*--as-new.*restart the original`).MatchString(first + second) {
			return fmt.Errorf("%s%s", first, second)
		}
		return nil
	})
	harness.WantText(t, all[0].AwaitFinding(`ACT +alarm twin: e2`), "--as-new", "restart the original")
	clone.Stop()
	backup, _, _ := clone.BackUp()
	restoreFrom(clone, backup, "--as-new")
	clone.Name = "e3"
	clone.Start("--join", all[0].Address).AwaitReady()
	original.Stop()
	original.Start().AwaitReady()
	harness.AwaitEqual(t, all[0], original, clone)
	for _, n := range []*harness.Node{all[0], original, clone} {
		n.AwaitResponse("/Cloned.md", "saved at the clone")
		n.AwaitWell()
	}
}

func TestRemedyForPublishedBackup(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	other, leaking := all[0], all[1]
	leaking.MustPut("Plan", "kept\n")
	backup, _, _ := leaking.BackUp()
	content, err := os.ReadFile(backup)
	if err != nil {
		t.Fatal(err)
	}
	leaking.PutFile("old/holiday.jpg", content)
	other.AwaitFile("old/holiday.jpg", content)
	other.Command("file", "rm", "old/holiday.jpg", "--node", "http://"+other.Address)
	remedy := other.AwaitFinding(`ACT +secrets: .*a backup of e2.*old/holiday.jpg`)
	harness.WantText(t, remedy, "--as-new --end-logins", "passwords")

	leaking.Stop()
	backup, _, _ = leaking.BackUp()
	restoreFrom(leaking, backup, "--as-new", "--end-logins")
	leaking.Start().AwaitReady()
	ban := regexp.MustCompile(`erwik (network ban \w+)`).FindStringSubmatch(remedy)
	other.MustOperate(strings.Fields(ban[1])...)
	for _, n := range all {
		n.AwaitFinding(`note +secrets: .*which is no member`)
		n.AwaitResponse("/Plan.md", "kept")
		n.AwaitWell()
	}
}

//go:build systems

package systems

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/canary"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// This file has what each system must be able to do beside a native node.

// pair starts a native node, and one on the system that joins it.
func (s system) pair(t *testing.T) (here, there *harness.Node) {
	here = native().start(t, "here")
	there = s.start(t, "there", "--join", here.Address)
	here.AwaitNodes(2)
	return here, there
}

// tour follows that of the README. The second node is native.
func (s system) tour(t *testing.T) {
	e1, e2 := s.node(t, "e1"), native().node(t, "e2")
	e1.Env, e2.Env = nil, nil // a token takes the place of the secret
	e1.Start().AwaitReady()
	harness.WantText(t, operateWith("# Hello\n", e1, "page", "put", "Hello", "-m", "first page"), "saved Hello")
	harness.WantText(t, operate(e1, "page", "log", "Hello"), "e1  first page")

	token, err := s.command(e1, "token").Output()
	harness.NoError(t, err)
	e2.Start("--join", e1.Address, "--token-file", harness.PlainFile(t, string(token))).AwaitReady()
	awaitPage(e2, "Hello", "# Hello\n")

	e2.PushFiles("Notes.md", "Written in git.\n")
	awaitPage(e1, "Notes", "Written in git.\n")
	e1.PushFiles("Reply.md", "Pushed back.\n")

	operate(e1, "import", harness.SourceDir(t, "Ideas.md", "See [[Hello]].\n"))
	copied := t.TempDir()
	operate(e1, "export", copied)
	harness.NoError(t, harness.Same(string(harness.ContentOf(t, copied+"/Ideas.md")), "See [[Hello]].\n"))
	awaitPrinted(e1, "Notes", "search", "written")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Reply": "Pushed back.\n", "Ideas": "See [[Hello]].\n"}, e1, e2)
	interrupt(e1)
}

func (s system) attachments(t *testing.T) {
	here, there := s.pair(t)
	sent, returned := harness.RandomBytes(storage.MaxChunk+1000), harness.RandomBytes(200_000)
	here.PutFile("sent.bin", sent)
	there.AwaitFile("sent.bin", sent)
	operate(there, "file", "put", "returned.bin", harness.PlainFile(t, string(returned)))
	here.AwaitFile("returned.bin", returned)

	here.Stop()
	there.Kill()
	there.Start().AwaitFile("sent.bin", sent)
}

// backup restores on the system, and natively.
func (s system) backup(t *testing.T) {
	old := s.start(t, "e1")
	photo := harness.RandomBytes(100_000)
	old.MustPut("Plan", "Kept.\n")
	old.PutFile("photo.bin", photo)
	file := filepath.Join(t.TempDir(), "wiki.backup")
	operate(old, "backup", file)
	interrupt(old)
	for _, target := range []system{s, native()} {
		n := target.node(t, "e1")
		n.Address = old.Address
		harness.WantText(t, operate(n, "restore", file), "restored 1 page")
		n.Start().AwaitReady()
		awaitPage(n, "Plan", "Kept.\n")
		n.AwaitFile("photo.bin", photo)
		interrupt(n)
	}
}

func (s system) carry(t *testing.T) {
	town, stick, photo := native().start(t, "town"), t.TempDir(), harness.RandomBytes(100_000)
	town.MustPut("News", "Market on Friday.\n")
	town.PutFile("photo.bin", photo)
	out, err := native().command(town, "carry", stick, "--invite", "--json").Output()
	var report struct{ Invitation struct{ Code string } }
	harness.NoError(t, err, json.Unmarshal(out, &report))

	village := s.node(t, "village", "--join-carried", stick, "--token-file", harness.PlainFile(t, report.Invitation.Code))
	village.Env = nil
	village.Start().AwaitReady()
	awaitPage(village, "News", "Market on Friday.\n")
	village.AwaitFile("photo.bin", photo)
	for _, text := range []string{"We will come.\n", "We were there.\n"} { // the second visit replaces files
		village.MustPut("Reply", text)
		harness.WantText(t, operate(village, "carry", stick), "safe to remove")
		operate(town, "carry", stick)
		awaitPage(town, "Reply", text)
	}
}

func (s system) erase(t *testing.T) {
	const secret = "tulip4711zebra"
	here, there := s.pair(t)
	here.MustPut("Router", "The password is "+secret+".\n")
	here.PutFile("router.txt", []byte(secret))
	there.AwaitFile("router.txt", []byte(secret))
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Router": "The password is " + secret + ".\n"}, there, here)
	awaitPrinted(there, "Router", "search", secret)
	hits, err := canary.Find(there.Dir, secret)
	harness.NoError(t, err, harness.Same(len(hits) > 0, true))

	operateWith(secret, there, "erase", "text", "--yes")
	awaitPrinted(there, " done ", "erase", "ls")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Router": "The password is [erased].\n"}, there, here)
	interrupt(there)
	hits, err = canary.Find(there.Dir, secret)
	harness.NoError(t, err, harness.Same(hits, nil))
}

// repair cuts each table of the databases and of the search index. The node must close them to set them aside.
func (s system) repair(t *testing.T) {
	here, there := s.pair(t)
	texts := map[string]string{"Plan": "Plant tulips.\n"}
	here.MustPut("Plan", texts["Plan"])
	checkAndStop := func() {
		awaitPage(there, "Plan", texts["Plan"])
		awaitPrinted(there, "Plan", "search", "tulips")
		harness.AwaitSameMain(t, timing.Patience, texts, there, here)
		interrupt(there)
	}
	checkAndStop()
	there.Start().AwaitReady() // this writes the logs into tables
	checkAndStop()
	harness.NoError(t, filepath.Walk(there.Dir, func(file string, info os.FileInfo, err error) error {
		if ending := filepath.Ext(file); err == nil && (ending == ".sst" || ending == ".zap") {
			return os.Truncate(file, info.Size()/2)
		}
		return err
	}))
	there.Start().AwaitReady()
	checkAndStop()
	_, err := os.Stat(filepath.Join(there.Dir, "damaged"))
	harness.NoError(t, err)
}

func write(t *testing.T, file, text string) {
	t.Helper()
	harness.NoError(t, os.WriteFile(file, []byte(text), 0o644))
}

package gitmain

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// forger makes pushes that git would never send.
type forger struct {
	*wiki
	repository string
}

func (f *forger) in(input string, args ...string) string {
	f.t.Helper()
	cmd := exec.Command("git", args...)
	cmd.Dir, cmd.Stdin = filepath.Join(f.dir, f.repository), strings.NewReader(input)
	cmd.Env = append(os.Environ(), "GIT_AUTHOR_NAME=a", "GIT_AUTHOR_EMAIL=a@b", "GIT_COMMITTER_NAME=a", "GIT_COMMITTER_EMAIL=a@b")
	out, err := cmd.Output()
	if err != nil {
		f.t.Fatalf("git %s: %v", strings.Join(args, " "), err)
	}
	return string(out)
}

func (f *forger) text(input string, args ...string) string {
	f.t.Helper()
	return strings.TrimSpace(f.in(input, args...))
}

func (f *forger) blob(text string) string { return f.text(text, "hash-object", "-w", "--stdin") }

// tree makes a tree of "mode name hash" entries, without git's checks.
func (f *forger) tree(entries ...string) string {
	var b bytes.Buffer
	for _, e := range entries {
		fields := strings.Split(e, " ")
		hash, _ := hex.DecodeString(fields[2])
		fmt.Fprintf(&b, "%s %s\x00%s", fields[0], fields[1], hash)
	}
	return f.text(b.String(), "hash-object", "-t", "tree", "--literally", "-w", "--stdin")
}

func (f *forger) commit(tree, parent string) string {
	return f.text("", "commit-tree", tree, "-p", parent, "-m", "x")
}

func (f *forger) pack(objects ...string) string {
	return f.in(strings.Join(objects, "\n"), "pack-objects", "--stdout", "-q")
}

// send pushes and returns the report of the server.
func (f *forger) send(old, new, branch, pack string) string {
	line := fmt.Sprintf("%s %s %s\x00report-status", old, new, branch)
	body := fmt.Sprintf("%04x%s0000%s", len(line)+4, line, pack)
	answer, err := http.Post(f.url+"/git-receive-pack", "application/x-git-receive-pack-request", strings.NewReader(body))
	if err != nil {
		f.t.Fatal(err)
	}
	defer answer.Body.Close()
	text, _ := io.ReadAll(answer.Body)
	return string(text)
}

// TestForgedPushes sends incomplete, damaged and forbidden packs. Each is refused, and main stays.
func TestForgedPushes(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "hello\n")
	f := &forger{w, w.clone("a")}
	tip := f.text("", "rev-parse", "HEAD")
	blob := f.blob("text\n")
	good := f.tree("100644 a.md " + blob)
	c := f.commit(good, tip)
	zero, main := strings.Repeat("0", 40), "refs/heads/main"
	whole := f.pack(c, good, blob)
	damaged := []byte(whole)
	damaged[len(damaged)-1] ^= 1 // the checksum depends on the time, so any fixed byte is sometimes right
	forbidden := func(entries ...string) string {
		tree := f.tree(entries...)
		commit := f.commit(tree, tip)
		return f.send(tip, commit, main, f.pack(commit, tree, blob))
	}
	header := func(text string) string {
		commit := f.text(text, "hash-object", "-t", "commit", "--literally", "-w", "--stdin")
		return f.send(tip, commit, main, f.pack(commit, good, blob))
	}
	for name, report := range map[string]string{
		"author before tree":   header("author a <a> 1 +0000\ntree " + good + "\nparent " + tip + "\ncommitter a <a> 1 +0000\n\nx\n"),
		"missing blob":         f.send(tip, c, main, f.pack(c, good)),
		"missing tree":         f.send(tip, c, main, f.pack(c, blob)),
		"cut pack":             f.send(tip, c, main, whole[:len(whole)-30]),
		"wrong checksum":       f.send(tip, c, main, string(damaged)),
		"wrong old commit":     f.send(c, c, main, whole),
		"pretends to be new":   f.send(zero, c, main, whole),
		"no such commit":       f.send(tip, strings.Repeat("ab", 20), main, f.pack(blob)),
		"a blob as the branch": f.send(tip, blob, main, f.pack(blob)),
		"other branch":         f.send(zero, c, "refs/heads/../x", whole),
		"not a pack":           f.send(tip, c, main, strings.Repeat("x", 1000)),
		"no pack":              f.send(tip, c, main, ""),
		"link":                 forbidden("120000 a.md " + blob),
		"submodule":            forbidden("160000 a " + tip),
		".git":                 forbidden("100644 .git " + blob),
		"slash in a name":      forbidden("100644 a/b.md " + blob),
		"dots":                 forbidden("100644 .. " + blob),
		"not sorted":           forbidden("100644 b.md "+blob, "100644 a.md "+blob),
		"name twice":           forbidden("100644 a.md "+blob, "100644 a.md "+blob),
		"backslash":            forbidden(`100644 a\..\b.md ` + blob),
	} {
		if !strings.Contains(report, "ng ") {
			t.Errorf("%s: %q", name, report)
		}
	}
	if now := strings.TrimSpace(w.git("a", "ls-remote", w.url, "refs/heads/main")); !strings.HasPrefix(now, tip) {
		t.Fatalf("main has moved to %s", now)
	}
	var all sync.WaitGroup
	var accepted sync.Map
	for i := range 8 {
		rival := f.commit(f.tree(fmt.Sprintf("100644 p%d.md %s", i, blob)), tip)
		tree := f.text("", "rev-parse", rival+"^{tree}")
		pack := f.pack(rival, tree, blob)
		all.Go(func() {
			if report := f.send(tip, rival, main, pack); strings.Contains(report, "ok refs") {
				accepted.Store(rival, true)
			} else if !strings.Contains(report, "fetch first") {
				t.Errorf("a slower push: %q", report)
			}
		})
	}
	all.Wait()
	count := 0
	accepted.Range(func(any, any) bool { count++; return true })
	if count != 1 {
		t.Errorf("%d of 8 simultaneous pushes were accepted, want 1", count)
	}
}

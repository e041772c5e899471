package integration

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// backend serves a bare repository with git's own program.
func backend(t *testing.T, repository string) string {
	t.Helper()
	program := filepath.Join(harness.Git(t, "/", "--exec-path"), "git-http-backend")
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := cgi.Handler{Path: program, Root: "/", Env: append(harness.GitEnv(), "GIT_PROJECT_ROOT="+filepath.Dir(repository), "GIT_HTTP_EXPORT_ALL=1", "REMOTE_USER=test",
			"GIT_PROTOCOL="+r.Header.Get("Git-Protocol"))}
		if r.ContentLength < 0 { // net/http/cgi refuses chunked requests
			body, err := io.ReadAll(r.Body)
			if err != nil {
				return
			}
			r.Body, r.ContentLength, r.TransferEncoding = io.NopCloser(bytes.NewReader(body)), int64(len(body)), nil
		}
		h.ServeHTTP(w, r)
	}))
	t.Cleanup(s.Close)
	return s.URL + "/" + filepath.Base(repository)
}

// gitWorld is a folder with clones of one server.
type gitWorld struct {
	t        *testing.T
	dir, url string
	protocol string
	out      strings.Builder // a line for each case
}

func (w *gitWorld) git(clone string, args ...string) (string, bool) {
	out, err := harness.TryGit(filepath.Join(w.dir, clone), append([]string{"-c", "protocol.version=" + w.protocol}, args...)...)
	return out, err == nil
}

func (w *gitWorld) say(format string, args ...any) { fmt.Fprintf(&w.out, format+"\n", args...) }

// state describes a clone: number of commits, tip, files, shallow commits, and whether it is sound.
func (w *gitWorld) state(name, clone string) {
	count, _ := w.git(clone, "rev-list", "--count", "origin/main")
	tree, _ := w.git(clone, "rev-parse", "origin/main^{tree}")
	shallow, _ := os.ReadFile(filepath.Join(w.dir, clone, ".git", "shallow"))
	lines := strings.Fields(string(shallow))
	_, sound := w.git(clone, "fsck", "--strict", "--connectivity-only")
	w.say("%s: %s commits, tree %.10s, %d shallow, sound %v", name, count, tree, len(lines), sound)
}

var hashes = regexp.MustCompile(`[0-9a-f]{7,40}(\.\.[0-9a-f]{7,40})?`)

// push pushes and describes what git says of each branch.
func (w *gitWorld) push(name, clone string, args ...string) {
	out, ok := w.git(clone, append([]string{"push"}, args...)...)
	var said []string
	for _, line := range strings.Split(out, "\n") {
		if len(line) > 3 && line[0] == ' ' && strings.ContainsRune("!*+ ", rune(line[1])) {
			said = append(said, strings.Join(strings.Fields(hashes.ReplaceAllString(line, "X")), " "))
		}
	}
	slices.Sort(said)
	w.say("%s: ok %v, %s", name, ok, strings.Join(said, "; "))
}

func (w *gitWorld) write(clone, file, text string) {
	path := filepath.Join(w.dir, clone, file)
	os.MkdirAll(filepath.Dir(path), 0o755)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		w.t.Fatal(err)
	}
}

func (w *gitWorld) commit(clone, message string) {
	w.git(clone, "add", "-A")
	if out, ok := w.git(clone, "commit", "-q", "--allow-empty", "-m", message); !ok {
		w.t.Fatalf("commit %s: %s", message, out)
	}
}

// edits makes commits that change one page.
func (w *gitWorld) edits(clone, mark string, count int) {
	text, _ := os.ReadFile(filepath.Join(w.dir, clone, "docs", "P1.md"))
	var s strings.Builder
	for i := range count {
		text = fmt.Appendf(text, "line %d %s\n", i, mark)
		fmt.Fprintf(&s, "commit refs/heads/main\ncommitter Bob <bob@example.org> %d +0000\ndata 4\nedit\n", 1600000000+i)
		if i == 0 {
			s.WriteString("from refs/heads/main^0\n")
		}
		fmt.Fprintf(&s, "M 100644 inline docs/P1.md\ndata %d\n%s\n", len(text), text)
	}
	cmd := exec.Command("git", "fast-import", "--quiet")
	cmd.Dir, cmd.Env, cmd.Stdin = filepath.Join(w.dir, clone), harness.GitEnv(), strings.NewReader(s.String())
	if out, err := cmd.CombinedOutput(); err != nil {
		w.t.Fatalf("fast-import: %v\n%s", err, out)
	}
	w.git(clone, "reset", "-q", "--hard")
}

func (w *gitWorld) copy(from string, to ...string) {
	for _, name := range to {
		if err := os.CopyFS(filepath.Join(w.dir, name), os.DirFS(filepath.Join(w.dir, from))); err != nil {
			w.t.Fatal(err)
		}
	}
}

// fetching clones, deepens and fetches.
func (w *gitWorld) fetching() {
	clone := func(name string, args ...string) {
		w.git("", append(append([]string{"clone", "-q"}, args...), w.url, name)...)
		w.state(strings.Join(append([]string{"clone"}, args...), " "), name)
	}
	clone("full")
	clone("d1", "--depth=1")
	clone("d10", "--depth=10")
	clone("since", "--shallow-since=2017-07-14T03:00:00Z")
	clone("single", "--single-branch", "--no-tags")
	w.copy("full", "writer", "rival", "behind")
	w.copy("d1", "old1")
	w.copy("d10", "old10")
	for _, args := range []string{"--deepen=5", "--depth=3", "--depth=30", "--unshallow"} {
		w.git("d10", "fetch", "-q", args)
		w.state("d10 fetch "+args, "d10")
	}
	w.git("d1", "fetch", "-q", "--unshallow")
	w.state("d1 fetch --unshallow", "d1")
	w.git("full", "fetch", "-q")
	w.state("fetch 0", "full")
	w.edits("writer", "a", 1)
	w.push("push 1", "writer", "origin", "main")
	for _, c := range [][]string{{"full"}, {"old1"}, {"old10", "--depth=1"}} {
		w.git(c[0], append([]string{"fetch", "-q"}, c[1:]...)...)
		w.state("fetch 1 "+strings.Join(c, " "), c[0])
	}
	w.edits("writer", "b", 100)
	w.push("push 100", "writer", "origin", "main")
	for _, name := range []string{"full", "old1"} {
		w.git(name, "fetch", "-q")
		w.state("fetch 100 "+name, name)
	}
	list, _ := w.git("full", "ls-remote", "--symref", w.url)
	w.say("references: %s", strings.Join(strings.Fields(hashes.ReplaceAllString(list, "X")), " "))
	w.git("", "init", "-q", "one")
	old, _ := w.git("writer", "rev-parse", "HEAD~3")
	_, ok := w.git("one", "fetch", "-q", "--depth=1", w.url, old)
	w.say("fetch an old commit by its hash: %v", ok)
	_, ok = w.git("one", "fetch", "-q", w.url, strings.Repeat("12345678", 5))
	w.say("fetch an unknown hash: %v", ok)
}

// pushing pushes what the server accepts and what it refuses.
func (w *gitWorld) pushing() {
	w.edits("rival", "c", 3)
	w.push("push when others were quicker", "rival", "origin", "main")
	w.git("rival", "fetch", "-q")
	w.state("fetch with own commits", "rival")
	w.push("push beside others", "rival", "origin", "main")
	w.push("forced", "rival", "--force", "origin", "main")
	w.push("delete", "rival", "origin", ":main")
	w.git("rival", "merge", "-q", "-X", "ours", "-m", "merge", "origin/main")
	w.push("push a merge", "rival", "origin", "main")
	w.git("writer", "pull", "-q")
	w.state("pull a merge", "writer")
	steps := []struct {
		name string
		do   func()
	}{
		{"rename", func() { w.git("writer", "mv", "docs/P1.md", "docs/P1 new.md") }},
		{"delete a file", func() { w.git("writer", "rm", "-q", "docs/P2.md") }},
		{"binary file", func() { w.write("writer", "img/ä 'x'.bin", strings.Repeat("\x00\x01\xff\n", 50_000)) }},
		{"folder with an empty file", func() { w.write("writer", "new/a.md", "x\n"); w.write("writer", "new/empty.md", "") }},
		{"empty commit", func() {}},
		{"rename a folder", func() { w.git("writer", "mv", "docs", "texts") }},
		{"odd names", func() {
			w.write("writer", "Ünïcode ☃/[a] (b) & c, d.md", "x\n")
			w.write("writer", ".hidden/x", "x\n")
		}},
		{"executable file", func() { w.write("writer", "run.sh", "x\n"); os.Chmod(filepath.Join(w.dir, "writer", "run.sh"), 0o755) }},
		{"large file (chunked)", func() { w.write("writer", "big.bin", strings.Repeat("0123456789abcdef", 200_000)) }},
	}
	for _, s := range steps {
		s.do()
		w.commit("writer", s.name)
		w.push(s.name, "writer", "origin", "main")
	}
	w.git("writer", "revert", "--no-edit", "HEAD~3")
	w.push("revert", "writer", "origin", "main")
	w.git("full", "fetch", "-q")
	w.state("fetch them", "full")
	w.git("", "clone", "-q", "--depth=1", w.url, "s")
	w.write("s", "From shallow.md", "x\n")
	w.commit("s", "x")
	w.push("push from a shallow clone", "s", "origin", "main")
	w.push("push nothing", "s", "origin", "main")
	w.git("behind", "pull", "-q")
	w.state("pull after all that", "behind")
}

// concurrently lets ten people push at the same time.
func (w *gitWorld) concurrently() {
	w.git("full", "fetch", "-q")
	w.git("full", "reset", "-q", "--hard", "origin/main")
	var all sync.WaitGroup
	for i := range 10 {
		clone := fmt.Sprintf("p%d", i)
		w.copy("full", clone)
		all.Go(func() {
			w.write(clone, fmt.Sprintf("Page of %d.md", i), "x\n")
			w.commit(clone, clone)
			for range 100 {
				if _, ok := w.git(clone, "push", "-q", "origin", "main"); ok {
					return
				}
				w.git(clone, "pull", "-q", "--rebase")
			}
		})
	}
	all.Wait()
	w.git("full", "pull", "-q")
	w.state("ten concurrent pushes", "full")
	files, _ := filepath.Glob(filepath.Join(w.dir, "full", "Page of *.md"))
	w.say("pages: %d", len(files))
}

// gitHistory makes a repository with branches, merges and renames.
func gitHistory(t *testing.T) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "wiki.git")
	harness.Git(t, "/", "init", "-q", "--bare", dir)
	var s strings.Builder
	for i := 1; i <= 40; i++ {
		message := fmt.Sprintf("commit %d", i)
		fmt.Fprintf(&s, "commit refs/heads/main\nmark :%d\ncommitter Ann <ann@example.org> %d +0000\ndata %d\n%s\n", i, 1500000000+i*60, len(message), message)
		if i > 1 {
			fmt.Fprintf(&s, "from :%d\n", max(1, i-1-i%7/6*2)) // some begin a branch
		}
		if i%7 == 1 && i > 7 {
			fmt.Fprintf(&s, "merge :%d\n", i-2)
		}
		text := fmt.Sprintf("Page, changed %d times.\n", i)
		fmt.Fprintf(&s, "M 100644 inline docs/P%d.md\ndata %d\n%s\n", i%9, len(text), text)
	}
	cmd := exec.Command("git", "fast-import", "--quiet", "--force")
	cmd.Dir, cmd.Env, cmd.Stdin = dir, harness.GitEnv(), strings.NewReader(s.String())
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("fast-import: %v\n%s", err, out)
	}
	for _, name := range []string{"http.receivepack", "receive.denyNonFastForwards", "receive.denyDeletes"} {
		harness.Git(t, dir, "config", name, "true")
	}
	return dir
}

// TestGitAgainstBackend runs real git against erwik and against git's own server. Both must give the
// same results, in both versions of the protocol.
func TestGitAgainstBackend(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{"2", "0"} {
		t.Run("protocol "+protocol, func(t *testing.T) {
			t.Parallel()
			repository := gitHistory(t)
			n := harness.NewNode(t, "e1").Start().AwaitReady()
			harness.AwaitVoters(t, n, 1)
			harness.Git(t, repository, "push", "-q", n.GitURL(), "main")
			var results []string
			for _, url := range []string{backend(t, repository), n.GitURL()} {
				w := &gitWorld{t: t, dir: t.TempDir(), url: url}
				harness.Git(t, w.dir, "init", "-q", "--bare", "unused")
				w.protocol = protocol
				w.fetching()
				w.pushing()
				if protocol == "2" {
					w.concurrently()
				}
				results = append(results, w.out.String())
			}
			want, got := strings.Split(results[0], "\n"), strings.Split(results[1], "\n")
			for i := range max(len(want), len(got)) {
				if i >= len(want) || i >= len(got) || want[i] != got[i] {
					t.Errorf("case %d\n git:   %s\n erwik: %s", i, want[min(i, len(want)-1)], got[min(i, len(got)-1)])
				}
			}
			t.Logf("%d cases", len(want)-1)
		})
	}
}

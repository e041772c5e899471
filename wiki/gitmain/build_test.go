package gitmain

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// follower is the branch of a node that has the commits of a wiki, and does not vote.
type follower struct {
	*Main
	url   string
	close func()
}

func (w *wiki) followerConfig() Config {
	cfg := w.main.cfg
	cfg.Dir = filepath.Join(w.t.TempDir(), "git")
	cfg.Quorum = &single{store: w.store, asked: map[storage.Hash]bool{}, down: errors.New("no majority")}
	cfg.Needed = func() bool { return false }
	return cfg
}

func (w *wiki) follow(cfg Config) *follower {
	w.t.Helper()
	m, err := Open(cfg)
	if err != nil {
		w.t.Fatal(err)
	}
	server := serve(m)
	f := &follower{Main: m, url: server.URL + "/wiki.git", close: sync.OnceFunc(func() {
		server.Close()
		if err := m.Close(); err != nil {
			w.t.Error(err)
		}
	})}
	w.t.Cleanup(f.close)
	return f
}

// decide makes a number of decisions, and returns the state after them.
func (w *wiki) decide(count int) State {
	w.t.Helper()
	for range count {
		w.save("Home", fmt.Sprintln("version", w.main.Decisions()+1))
		timing.Until(w.t, "main has the save", func() bool { return w.main.Refresh(w.t.Context()) == nil && w.main.showsAll() })
	}
	return w.stateOf(w.main)
}

func (w *wiki) stateOf(m *Main) State {
	w.t.Helper()
	s, err := m.State()
	if err != nil {
		w.t.Fatal(err)
	}
	return s
}

func TestDeferredMainKnowsItsTip(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	f := w.follow(w.followerConfig())
	for _, count := range []int{0, 1, 1, 1, 1, 5} {
		want := w.decide(count)
		want.Deferred = true
		if got := w.stateOf(f.Main); got != want || f.Stalled() != 0 {
			t.Errorf("the state is %+v, want %+v; stalled for %s", got, want, f.Stalled())
		}
	}
	w.write(w.clone("a"), ".gitignore", "*~\n")
	if out, ok := w.push("a", "only git has this"); !ok {
		t.Fatal(out)
	}
	if got, want := w.stateOf(f.Main).Tip, w.stateOf(w.main).Tip; got != want {
		t.Errorf("after a push, the tip is %s, want %s", got, want)
	}
	if _, err := os.Stat(f.cfg.Dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the folder of an unused main: %v", err)
	}
}

func TestEachUseBuildsMain(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	first := w.decide(1)
	want := w.decide(2)
	w.clone("a")
	w.git("", "init", "-q", "--bare", "mirror")
	var votes atomic.Bool
	lists := func(out string) bool { return strings.Contains(out, want.Tip.String()) }
	for name, use := range map[string]func(*follower) bool{
		"protocol 0": func(f *follower) bool { return lists(w.git("", "-c", "protocol.version=0", "ls-remote", f.url)) },
		"protocol 2": func(f *follower) bool { return lists(w.git("", "-c", "protocol.version=2", "ls-remote", f.url)) },
		"push": func(f *follower) bool {
			return strings.Contains(w.git("a", "push", "--porcelain", f.url, "main"), "[up to date]")
		},
		"import":                             func(f *follower) bool { return f.Has(first.Tip) },
		"mirror":                             func(f *follower) bool { return f.Mirror(filepath.Join(w.dir, "mirror"), nothingClosed) == nil },
		"a clone that began at another node": func(f *follower) bool { return lists(listAlone(t, f.url)) },
		"vote": func(f *follower) bool {
			votes.Store(true)
			f.cfg.Quorum.(*single).wake()
			return true
		},
	} {
		votes.Store(false)
		cfg := w.followerConfig()
		cfg.Needed = votes.Load
		f := w.follow(cfg)
		if !use(f) {
			t.Errorf("%s: the first use has not seen the whole of main", name)
		}
		timing.Until(t, name+" builds main", func() bool { return w.stateOf(f.Main) == want })
	}
}

// listAlone sends the command ls-refs, without the request that git sends before.
func listAlone(t *testing.T, url string) string {
	r, err := http.NewRequest(http.MethodPost, url+"/git-upload-pack", strings.NewReader("0014command=ls-refs\n0000"))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Git-Protocol", "version=2")
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}

func TestBuiltMainStaysCurrent(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	cfg := w.followerConfig()
	f := w.follow(cfg)
	if err := f.Build(t.Context()); err != nil {
		t.Fatal(err)
	}
	f.close()
	f = w.follow(cfg)
	want := w.decide(2)
	timing.Until(t, "main follows after a restart", func() bool { return w.stateOf(f.Main) == want })
}

// The build stands still until git has shown its progress.
func TestFirstCloneShowsProgress(t *testing.T) {
	t.Parallel()
	for name, command := range map[string]string{
		"clone":   "clone --progress URL new",
		"shallow": "clone --progress --depth 1 URL new",
		"pull":    "-C new pull --progress URL main",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWiki(t)
			if w.decide(1); name == "pull" {
				w.clone("new")
			}
			want := w.decide(3)
			held := make(chan struct{})
			release := sync.OnceFunc(func() { close(held) })
			defer release()
			defer time.AfterFunc(timing.Patience, release).Stop()
			cfg := w.followerConfig()
			cfg.Clock = func() time.Time { // which each decision asks
				<-held
				return time.Now()
			}
			git := exec.Command("git", strings.Fields(strings.Replace(command, "URL", w.follow(cfg).url, 1))...)
			git.Dir = w.dir
			stderr, err := git.StderrPipe()
			if err := errors.Join(err, git.Start()); err != nil {
				t.Fatal(err)
			}
			out := bufio.NewReader(stderr)
			before, _ := out.ReadString('\r')
			release()
			after, _ := io.ReadAll(out)
			if err := git.Wait(); err != nil || !strings.Contains(before, "history for git:   0% (0/4)") || !strings.Contains(string(after), "100% (4/4)") {
				t.Fatalf("%v: %q, then %q", err, before, after)
			}
			if got := strings.TrimSpace(w.git("new", "rev-parse", "HEAD")); got != want.Tip.String() || w.read("new", "Home.md") != "version 4\n" {
				t.Errorf("the clone is at %s, want %s", got, want.Tip)
			}
		})
	}
}

// Neither the middle of an import nor a guess passes for the tip.
func TestUncertainResultsAreNotNamed(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, stopped)
	w.saveMany(maxEdits + 1)
	timing.Until(t, "the first decision", func() bool { return w.main.Decisions() == 1 })
	f := w.follow(w.followerConfig())
	if got := w.stateOf(f.Main); got != (State{Decisions: 1, Deferred: true}) || !f.Progress().Tip.IsZero() {
		t.Errorf("after a part of an import: %+v", got)
	}
	last := w.decide(1)
	rival := &format.Decision{Quorum: w.quorum.id, Number: last.Decisions, After: storage.Hash{1}, Result: storage.Hash{2}}
	restored := &single{store: w.store, last: rival.Number - 1}
	if err := restored.Decide(rival); err != nil {
		t.Fatal(err)
	}
	if got := w.stateOf(f.Main); got != (State{Decisions: last.Decisions, Deferred: true}) {
		t.Errorf("with two last decisions: %+v", got)
	}
	if out := w.git("", "ls-remote", f.url); !strings.Contains(out, last.Tip.String()) {
		t.Errorf("the build has led to %s, want %s", out, last.Tip)
	}
}

func TestIndexesGoFirst(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	want := w.decide(3)
	var looks, appliedMeanwhile atomic.Uint64
	var f *follower
	opened := make(chan struct{})
	cfg := w.followerConfig()
	cfg.Needed = nil
	cfg.Unindexed = func() uint64 {
		<-opened
		if looks.Add(1) > 3 {
			return 0
		}
		appliedMeanwhile.Store(f.Decisions())
		return 1000
	}
	f = w.follow(cfg)
	close(opened)
	timing.Until(t, "main follows the indexes", func() bool { return w.stateOf(f.Main) == want })
	if got := appliedMeanwhile.Load(); got != 1 {
		t.Errorf("%d decisions were applied before the indexes, want 1", got)
	}
}

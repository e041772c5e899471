package gitmain

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/gittest"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/githttp"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page"
)

// TestMain overlaps the tests. They wait for the real clock, because testing/synctest cannot wait for git.
func TestMain(m *testing.M) {
	if err := timing.Overlap(12); err != nil {
		log.Fatal(err)
	}
	gittest.Isolate()
	m.Run()
}

// single is a quorum of one voter.
type single struct {
	store *storage.Store
	mu    sync.Mutex
	asked map[storage.Hash]bool
	wake  func()
	down  error // why there is no leader
	fails int   // the next decisions that fail
	id    format.QuorumID
	last  uint64 // number of the last decision

	wishes atomic.Int64 // for a decision, by fetches
}

func (s *single) Leading() (format.QuorumID, uint64, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.id, s.last, s.down == nil
}

func (s *single) Recover(first uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.id.Term, s.id.First, s.last = s.id.Term+1, first, first-1
	return nil
}

func (s *single) Unavailable() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.down
}

func (s *single) setDown(why error) {
	s.mu.Lock()
	s.down = why
	s.mu.Unlock()
	s.wake()
}

// failNext lets the next decisions fail, and returns how many had to fail before.
func (s *single) failNext(n int) (before int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before, s.fails = s.fails, n
	return before
}

func (s *single) Slow() bool       { return false }
func (s *single) Notify(fn func()) { s.wake = fn }

func (s *single) Synced(_ context.Context, spans []storage.Span) (ends []uint64, err error) {
	for _, span := range spans {
		ends = append(ends, span.UpTo)
	}
	return ends, nil
}

func (s *single) Decide(d *format.Decision) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fails > 0 {
		s.fails--
		return errors.New("leadership lost")
	}
	if s.last++; d.Number != s.last {
		return fmt.Errorf("decision %d, want %d", d.Number, s.last)
	}
	_, err := s.store.Save(context.Background(), storage.Draft{
		Kind: storage.KindDecision, Path: format.DecisionPath(d.Quorum, d.Number), Content: d.Encode(), Author: storage.Ident{Name: "erwik"}, Message: d.Message(),
	})
	return err
}

func (s *single) Request(tip storage.Hash) (done func()) {
	if tip.IsZero() {
		s.wishes.Add(1)
	}
	s.mu.Lock()
	s.asked[tip] = true
	s.mu.Unlock()
	s.wake()
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.asked, tip)
	}
}

func (s *single) Requested(tip storage.Hash) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.asked[tip]
}

// wiki is a wiki with the branch main behind an HTTP server.
type wiki struct {
	far    atomic.Bool // pushes count as those of another site
	t      testing.TB
	store  *storage.Store
	pages  *page.Service
	main   *Main
	quorum *single
	url    string
	dir    string // for clones
}

func newWiki(t testing.TB) *wiki { return newWikiAt(t, time.Now) }

// stopped is a clock by which main takes in saves only for a fetch, however slow the test is.
func stopped() time.Time { return time.Unix(1_800_000_000, 0) }

// newWikiAt is a wiki with a clock of its own. A fetch puts it forward to the next decision instead of waiting.
func newWikiAt(t testing.TB, clock func() time.Time) *wiki {
	w := &wiki{t: t, dir: t.TempDir()}
	var err error
	if w.store, err = storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"}); err != nil {
		t.Fatal(err)
	}
	w.pages = page.NewService(page.Config{Store: w.store})
	w.quorum = &single{store: w.store, asked: map[storage.Hash]bool{}, id: format.QuorumID{Term: 1, First: 1, Founder: w.store.Node()}}
	w.main, err = Open(Config{
		Store: w.store, Pages: w.pages, Quorum: w.quorum, Dir: t.TempDir(), Rules: merge.RulesVersion,
		Clock:     func() time.Time { return clock().Add(time.Duration(w.quorum.wishes.Load()) * wantedEvery) },
		OtherSite: func(storage.NodeID) bool { return w.far.Load() },
		Logger:    slog.New(slog.NewTextHandler(os.Stderr, nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	server := serve(w.main)
	w.url = server.URL + "/wiki.git"
	t.Cleanup(func() {
		server.Close()
		if err := w.main.Close(); err != nil {
			t.Error(err)
		}
		if err := w.store.Close(); err != nil {
			t.Error(err)
		}
	})
	return w
}

func serve(m *Main) *httptest.Server {
	h := githttp.Handler{Config: githttp.Config{
		Repo: m.Repo, Refresh: m.Refresh, Build: m.Build, Progress: m.Progress, Warning: m.Warning,
		Enter: func(*http.Request) (func(), error) { return func() {}, nil },
	}}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /wiki.git/info/refs", h.References)
	mux.HandleFunc("POST /wiki.git/git-upload-pack", h.Fetch)
	mux.HandleFunc("POST /wiki.git/git-receive-pack", func(w http.ResponseWriter, r *http.Request) {
		h.Receive(w, r, func(ctx context.Context, tip storage.Hash, pack io.Reader, report func(string)) error {
			return m.Push(ctx, Pusher{CheckWrite: func(string) error { return nil }}, tip, pack, report)
		})
	})
	return httptest.NewServer(mux)
}

func (w *wiki) save(name, text string) {
	w.t.Helper()
	if _, err := w.pages.Save(context.Background(), page.Edit{Name: page.Name(name), Text: []byte(text), Author: "Ann", Mode: page.OnTop, EndsConflict: true}); err != nil {
		w.t.Fatal(err)
	}
}

func (w *wiki) text(name string) string {
	w.t.Helper()
	p, err := w.pages.Page(context.Background(), page.Name(name))
	if err != nil {
		w.t.Fatal(err)
	}
	return string(p.Text)
}

// git runs git in a clone, and returns its output and whether it succeeded.
func (w *wiki) tryGit(clone string, args ...string) (string, bool) {
	w.t.Helper()
	cmd := exec.Command("git", append([]string{"-c", "init.defaultBranch=main", "-c", "gc.auto=0", "-c", "maintenance.auto=false"}, args...)...)
	cmd.Dir = filepath.Join(w.dir, clone)
	cmd.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL=/dev/null", "GIT_CONFIG_SYSTEM=/dev/null", "GIT_TERMINAL_PROMPT=0",
		"GIT_AUTHOR_NAME=Bob", "GIT_AUTHOR_EMAIL=bob@example.org", "GIT_COMMITTER_NAME=Bob", "GIT_COMMITTER_EMAIL=bob@example.org")
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	err := cmd.Run()
	return out.String(), err == nil
}

func (w *wiki) git(clone string, args ...string) string {
	w.t.Helper()
	out, ok := w.tryGit(clone, args...)
	if !ok {
		w.t.Fatalf("git %s: %s", strings.Join(args, " "), out)
	}
	return out
}

func (w *wiki) write(clone, file, text string) {
	w.t.Helper()
	path := filepath.Join(w.dir, clone, file)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		w.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		w.t.Fatal(err)
	}
}

func (w *wiki) read(clone, file string) string {
	text, _ := os.ReadFile(filepath.Join(w.dir, clone, file))
	return string(text)
}

// clone makes a clone with all saves, and returns its name.
func (w *wiki) clone(name string) string {
	w.t.Helper()
	// On a busy machine, one fetch may not wait long enough.
	timing.Until(w.t, "main has all saves", func() bool { return w.main.Refresh(w.t.Context()) == nil && w.main.showsAll() })
	w.git("", "clone", "-q", w.url, name)
	return name
}

// push commits all changes of a clone and pushes them.
func (w *wiki) push(clone, message string) (string, bool) {
	w.t.Helper()
	w.git(clone, "add", "-A")
	w.git(clone, "commit", "-q", "--allow-empty", "-m", message)
	return w.tryGit(clone, "push", "origin", "main")
}

package docsearch

import (
	"context"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/internal/canary"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// world is a service in a bubble, and its [Reader]. A document has its pages between "|" and hidden text after "#", or
// names its failure after "!". One that begins with "slow" is not finished until proceed is closed.
type world struct {
	*Service
	t       *testing.T
	dir     string
	store   *storage.Store
	pages   *page.Service
	stop    func()
	proceed chan struct{}

	reads, free atomic.Int64
	isSmall     atomic.Bool
}

func inWorld(t *testing.T, test func(w *world)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.start()
		test(w)
	})
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, dir: filepath.Join(t.TempDir(), "documents"), proceed: make(chan struct{})}
	store, err := storage.Open(storage.Config{Dir: t.TempDir()})
	w.must(err)
	t.Cleanup(func() { w.must(store.Close()) })
	w.store, w.pages = store, page.NewService(page.Config{Store: store})
	w.free.Store(diskspace.Unlimited)
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) disk() storage.Disk { return storage.Disk{Size: 1 << 40, Free: uint64(w.free.Load())} }

func (w *world) start() {
	w.Service = New(Config{
		Dir: w.dir, Store: w.store, Reader: w, Disk: w.disk, PagesLag: func() bool { return false },
		Logger: slog.New(slog.DiscardHandler),
	})
	w.Follow(w.pages)
	running := task.NewGroup(context.Background())
	running.Go(w.Run)
	w.stop = sync.OnceFunc(func() {
		w.must(running.Close())
		w.must(w.Close())
	})
	w.t.Cleanup(w.stop)
}

func (w *world) LeavesOutPDFs() bool { return w.isSmall.Load() }

func (w *world) Extract(ctx context.Context, _ doctext.Format, file io.ReaderAt, size int64) (doctext.Text, error) {
	w.reads.Add(1)
	content, err := io.ReadAll(io.NewSectionReader(file, 0, size))
	if failure, fails := strings.CutPrefix(string(content), "!"); fails {
		return doctext.Text{}, doctext.Failure(failure)
	}
	shown, hidden, _ := strings.Cut(string(content), "#")
	if strings.HasPrefix(shown, "slow") {
		task.Wait(ctx, 0, w.proceed)
	}
	return doctext.Text{Parts: strings.Split(shown, "|"), Hidden: hidden, Truncated: strings.HasSuffix(shown, "…")}, err
}

// put saves a file, or deletes it if content is empty, and lets the worker do what it can.
func (w *world) put(name page.FileName, content string) storage.Hash {
	w.t.Helper()
	edit := page.FileEdit{Name: name, Mode: page.OnTop, Delete: content == ""}
	if !edit.Delete {
		upload, err := w.store.Upload(w.t.Context(), strings.NewReader(content), storage.MaxFile)
		w.must(err)
		defer func() { w.must(upload.Release()) }()
		edit.Manifest = upload.Manifest()
	}
	saved, err := w.pages.SaveFile(w.t.Context(), edit)
	w.must(err)
	letWork()
	return saved.Commit.Hash
}

// receive takes the commits of other, but no chunks.
func (w *world) receive(other *world) {
	w.must(w.store.Admit(w.t.Context(), other.store.Node(), "other"))
	var records []storage.Record
	w.must(other.store.Range([]storage.Span{{Log: other.store.OwnLog()}}, func(r storage.Record) bool {
		records = append(records, r)
		return true
	}))
	_, err := w.store.Receive(w.t.Context(), records)
	w.must(err)
}

// find searches as somebody who may not read the folder Closed.
func (w *world) find(q filesearch.Query) api.FileHits {
	w.t.Helper()
	letWork()
	found, err := w.Find(w.t.Context(), q, func(name string) bool { return !strings.HasPrefix(name, "-/files/Closed/") })
	w.must(err)
	return found
}

func (w *world) wantHits(query string, want ...string) {
	w.t.Helper()
	found := w.find(filesearch.Query{Text: query, Limit: 10})
	got := api.Map(found.Items, func(hit api.FileHit) string { return strings.TrimPrefix(hit.URL, "/-/files/") })
	if !slices.Equal(got, want) || found.Total != len(want) {
		w.t.Errorf("%s: got %q of %d, want %q", query, got, found.Total, want)
	}
}

func (w *world) wantState(path string, want filesearch.State) {
	w.t.Helper()
	letWork()
	if got, err := w.StateOf(path); err != nil || got != want {
		w.t.Errorf("%s: got %+v, %v; want %+v", path, got, err, want)
	}
}

func (w *world) wantReads(want int64) {
	w.t.Helper()
	letWork()
	if got := w.reads.Load(); got != want {
		w.t.Errorf("got %d reads, want %d", got, want)
	}
}

func (w *world) wantFinding(want string) {
	w.t.Helper()
	if got := w.Findings(); len(got) != 1 || !strings.Contains(got[0].Text, want) {
		w.t.Errorf("got the findings %+v, want one with %q", got, want)
	}
}

// wantOnDisk checks which of the folders "index" and "texts" have word.
func (w *world) wantOnDisk(word string, want ...string) {
	w.t.Helper()
	letWork()
	hits, err := canary.Find(w.dir, word)
	w.must(err)
	got := api.Map(hits, func(hit canary.Hit) string { return strings.Split(filepath.ToSlash(hit.File), "/")[0] })
	if !slices.Equal(slices.Compact(got), want) {
		w.t.Errorf("got %s in %v, want it in %q", word, hits, want)
	}
}

// letWork lets the worker do what it can. That takes some time, since the store paces the reading of chunks.
func letWork() {
	timing.Pause(100 * time.Millisecond)
	synctest.Wait()
}

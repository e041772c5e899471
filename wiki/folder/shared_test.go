package folder_test

import (
	"errors"
	"fmt"
	"io/fs"
	"log"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

// patience is how long a test waits for what it expects. It ends before the first periodic scan, so only the watcher can pass a test.
const patience = 30 * time.Second

// TestMain overlaps the tests. They wait for the real clock, because testing/synctest cannot wait for a file watcher.
func TestMain(m *testing.M) {
	if err := timing.Overlap(16); err != nil {
		log.Fatal(err)
	}
	m.Run()
}

// shared is a folder that is kept equal to a wiki.
type shared struct {
	t     *testing.T
	dir   string
	store *storage.Store
	pages *page.Service
	sync  *folder.Folder
	cfg   folder.Config
}

// share begins to sync a folder with these files and a wiki without pages.
func share(t *testing.T, files map[string]string) *shared {
	t.Helper()
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	s := &shared{t: t, dir: t.TempDir(), store: store, pages: page.NewService(page.Config{Store: store})}
	s.cfg = folder.Config{Dir: s.dir, Pages: s.pages, Store: store, Author: "ann", Logger: slog.New(slog.DiscardHandler)}
	for file, text := range files {
		s.write(file, text)
	}
	s.open()
	t.Cleanup(func() {
		s.close()
		if err := store.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

func (s *shared) open() {
	s.t.Helper()
	var err error
	if s.sync, err = folder.Open(s.cfg); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shared) close() {
	s.t.Helper()
	if s.sync == nil {
		return
	}
	if err := s.sync.Close(); err != nil {
		s.t.Error(err)
	}
	s.sync = nil
}

func (s *shared) path(file string) string { return filepath.Join(s.dir, filepath.FromSlash(file)) }

func (s *shared) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// write saves a file in place, as VS Code and Obsidian do.
func (s *shared) write(file, text string) {
	s.t.Helper()
	s.must(os.MkdirAll(filepath.Dir(s.path(file)), 0o777))
	s.must(os.WriteFile(s.path(file), []byte(text), 0o666))
}

func (s *shared) await(what string, check func() error) {
	s.t.Helper()
	timing.Within(s.t, patience, what, func() error {
		err := check()
		if err != nil && s.sync != nil {
			return fmt.Errorf("%w; %+v", err, s.sync.Status())
		}
		return err
	})
}

// awaitPage waits until readers see a text; "" stands for no page.
func (s *shared) awaitPage(name page.Name, want string) {
	s.t.Helper()
	s.await("page "+string(name), func() error {
		p, err := s.pages.Page(s.t.Context(), name)
		if err == nil && (string(p.Text) != want || p.Live != (want != "") || p.Conflict) {
			err = fmt.Errorf("%q, live %v, conflict %v; want %q", p.Text, p.Live, p.Conflict, want)
		}
		return err
	})
}

// awaitFile waits until a file has these bytes; "" stands for no file.
func (s *shared) awaitFile(file, want string) {
	s.t.Helper()
	s.await("file "+file, func() error {
		got, err := os.ReadFile(s.path(file))
		if want == "" && errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err == nil && (string(got) != want || want == "") {
			err = fmt.Errorf("%q, want %q", got, want)
		}
		return err
	})
}

// awaitRest waits until all files have been compared.
func (s *shared) awaitRest() {
	s.t.Helper()
	s.await("rest", func() error {
		if got := s.sync.Status(); got.Waiting > 0 || got.Postponed {
			return fmt.Errorf("%d files wait; postponed: %t", got.Waiting, got.Postponed)
		}
		return nil
	})
}

func (s *shared) edit(name page.Name, text string) {
	s.t.Helper()
	p, err := s.pages.Page(s.t.Context(), name)
	s.must(err)
	_, err = s.pages.Save(s.t.Context(), page.Edit{Name: name, Text: []byte(text), Base: p.Heads, Author: "bob", EndsConflict: true})
	s.must(err)
}

// revisions returns how many commits a page has.
func (s *shared) revisions(name page.Name) int {
	s.t.Helper()
	all, err := s.pages.History(name, 0, 1000)
	s.must(err)
	return len(all)
}

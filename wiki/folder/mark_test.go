package folder_test

import (
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

// rules are restrictions that a test adds.
type rules struct {
	mu      sync.Mutex
	all     []authz.Restriction
	changed chan struct{}
}

func (r *rules) Restrictions() ([]authz.Restriction, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.all), nil
}

func (r *rules) HoldsRestriction(one authz.Restriction) (bool, error) {
	all, err := r.Restrictions()
	return slices.Contains(all, one), err
}

func (r *rules) Changed() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.changed
}

// restrict wakes nobody, so only the check before an action can notice it.
func (r *rules) restrict(folder string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all, r.changed = append(r.all, authz.Restriction{Folder: folder, Version: "1"}), make(chan struct{})
}

func (s *shared) awaitStatus(what string, check func(folder.Status) bool) {
	s.t.Helper()
	s.await(what, func() error {
		if !check(s.sync.Status()) {
			return errors.New("not yet")
		}
		return nil
	})
}

func (s *shared) awaitHold(want api.FolderHold) {
	s.t.Helper()
	s.awaitStatus(string(want), func(got folder.Status) bool { return got.Held == want })
}

func (s *shared) awaitQuestion(files int) {
	s.t.Helper()
	s.awaitStatus("the question", func(got folder.Status) bool { return got.Gone == files && got.Waiting == 0 })
}

// synced returns a folder with these pages, whose texts are their names.
func synced(t *testing.T, names ...page.Name) *shared {
	s := share(t, nil)
	s.awaitRest() // the first scan could find a page before its commit is durable, and can be named by the marker
	for _, name := range names {
		s.edit(name, string(name)+"\n")
		s.awaitFile(name.Path(), string(name)+"\n")
	}
	s.awaitRest()
	return s
}

func (s *shared) reopen(change func(*folder.Config)) {
	s.close()
	change(&s.cfg)
	s.open()
}

func (s *shared) adopt() {
	s.t.Helper()
	if adopted, err := s.sync.Adopt(); !adopted || err != nil {
		s.t.Fatalf("adopted: %v, %v", adopted, err)
	}
}

func TestClosedFolderNeedsItsWikiAndRules(t *testing.T) {
	t.Parallel()
	s, present, older := synced(t, "Team/a"), &rules{}, &rules{}
	s.dir = t.TempDir()
	s.reopen(func(c *folder.Config) { c.Dir, c.Prefix, c.Rules = s.dir, "Team", present })
	s.awaitFile("a.md", "Team/a\n")
	present.restrict("Layoffs")
	present.restrict("Team/HR")
	s.edit("Team/HR/Pay", "4711\n")
	s.awaitFile("HR/Pay.md", "4711\n")
	text, err := os.ReadFile(s.path(folder.MarkerName))
	if err != nil || !strings.Contains(string(text), "Team/HR") || strings.Contains(string(text), "Layoffs") {
		t.Fatalf("the marker beside a closed page: %s, %v", text, err)
	}
	if closed, err := folder.ClosedFolders(text); err != nil || !slices.Contains(closed, "Team/HR") {
		t.Errorf("an import finds the closed folders %q, %v; want Team/HR", closed, err)
	}

	s.reopen(func(c *folder.Config) { c.Rules = older })
	s.awaitHold(api.HoldRules)
	s.write("new.md", "new\n")
	older.restrict("Team/HR")
	s.awaitPage("Team/new", "new\n")
	s.close()

	s.write("HR/.erwik-"+strings.Repeat("0", 32)+"-Left.md", "left by a crash\n")
	fresh := synced(t)
	fresh.reopen(func(c *folder.Config) { c.Dir = s.dir })
	fresh.awaitHold(api.HoldOtherWiki)
	if p, err := folder.Try(t.Context(), fresh.cfg); err != nil || p.Held == "" {
		t.Errorf("preview: %+v, %v", p, err)
	}
	s.write(folder.MarkerName, "{}")
	fresh.awaitHold(api.HoldUnreadable)
	if n := fresh.store.Stats().Commits; n > 0 {
		t.Fatalf("a new wiki has %d commits", n)
	}
	fresh.adopt()
	fresh.awaitPage("HR/Pay", "4711\n")
}

func TestOpenFolderOfAnotherWiki(t *testing.T) {
	t.Parallel()
	s, fresh := synced(t, "a"), synced(t)
	s.close()
	fresh.reopen(func(c *folder.Config) { c.Dir, c.Joins = s.dir, true })
	fresh.awaitHold(api.HoldOtherWiki)
	fresh.reopen(func(c *folder.Config) { c.Joins = false })
	fresh.awaitPage("a", "a\n")
	fresh.awaitStatus("a warning", func(got folder.Status) bool { return got.Foreign })
	fresh.adopt()
	fresh.awaitStatus("no warning", func(got folder.Status) bool { return !got.Foreign })
}

// At another path, the folder has no baselines, as on a node that has joined.
func TestInheritedFolderRevivesNothing(t *testing.T) {
	t.Parallel()
	s := synced(t, "edited", "deleted")
	s.close()
	s.edit("edited", "newer\n")
	p, err := s.pages.Page(t.Context(), "deleted")
	s.must(err)
	_, err = s.pages.Save(t.Context(), page.Edit{Name: "deleted", Delete: true, Base: p.Heads, Author: "bob"})
	s.must(err)
	s.must(os.Rename(s.dir, s.dir+"-moved"))
	s.dir += "-moved"
	before := s.store.Stats().Commits
	s.reopen(func(c *folder.Config) { c.Dir = s.dir })
	s.awaitFile("edited.md", "newer\n")
	s.awaitFile("deleted.md", "")
	if now := s.store.Stats().Commits; now != before {
		t.Errorf("%d commits have become %d", before, now)
	}
}

// After the backup, an edit and a deletion were undone. Only the folder has that.
func TestRestoreKeepsFilesThatUndoEdits(t *testing.T) {
	t.Parallel()
	s := synced(t, "edited", "deleted")
	s.close()
	s.edit("edited", "newer\n")
	p, err := s.pages.Page(t.Context(), "deleted")
	s.must(err)
	_, err = s.pages.Save(t.Context(), page.Edit{Name: "deleted", Delete: true, Base: p.Heads, Author: "bob"})
	s.must(err)
	later := time.Now().Add(2 * time.Second)
	s.must(errors.Join(os.Chtimes(s.path("edited.md"), later, later), os.Chtimes(s.path("deleted.md"), later, later)))
	s.must(errors.Join(os.Rename(s.dir, s.dir+"-moved"), s.store.PutState(folder.Restored())))
	s.dir += "-moved"
	s.reopen(func(c *folder.Config) { c.Dir = s.dir })

	s.awaitPage("deleted", "deleted\n")
	s.await("a conflict", func() error {
		p, err := s.pages.Page(t.Context(), "edited")
		if err == nil && !p.Conflict {
			err = errors.New("there is none")
		}
		return err
	})
	s.awaitRest()
	s.awaitFile("edited.md", "edited\n")
	s.awaitFile("deleted.md", "deleted\n")
}

func TestRestoredNodeWaitsForNeighbors(t *testing.T) {
	t.Parallel()
	s := synced(t, "a")
	s.close()
	s.must(s.store.PutState(folder.Restored()))
	s.write("later.md", "first\n")
	arrive := sync.OnceFunc(func() {
		s.edit("later", "first\n")
		s.edit("later", "second\n")
	})
	asked := 0
	s.cfg.Heard = func() bool {
		if asked++; asked > 1 {
			arrive()
		}
		return asked > 1
	}
	s.open()
	s.awaitFile("later.md", "second\n")
	s.awaitPage("later", "second\n")
}

func TestQuestionStaysAsked(t *testing.T) {
	t.Parallel()
	s := synced(t, "a", "b")
	s.close()
	s.must(errors.Join(os.Remove(s.path("a.md")), os.Remove(s.path("b.md"))))
	s.edit("new", "new\n")
	s.open()
	s.awaitFile("new.md", "new\n")
	s.close()
	s.open()
	s.awaitQuestion(2)
	s.awaitPage("a", "a\n")
	s.sync.Confirm()
	s.awaitPage("a", "")
}

func TestAnotherDiskDeletesNothing(t *testing.T) {
	t.Parallel()
	s := synced(t, "a")
	s.close()
	s.must(errors.Join(os.Rename(s.dir, s.dir+"-away"), os.Mkdir(s.dir, 0o777)))
	s.open()
	s.awaitHold(api.HoldUnmarked)
	s.sync.Restore()
	s.awaitFile("a.md", "a\n")
	s.edit("b", "b\n")
	s.awaitFile("b.md", "b\n")
	s.close()
	s.must(errors.Join(os.RemoveAll(s.dir), os.Rename(s.dir+"-away", s.dir)))
	s.open()
	s.awaitQuestion(1)
	s.awaitPage("b", "b\n")
}

func TestLostFolderComesBack(t *testing.T) {
	t.Parallel()
	s := synced(t, "a")
	s.close()
	s.must(errors.Join(os.RemoveAll(s.dir), s.store.PutState(folder.Restored())))
	s.open()
	s.awaitFile("a.md", "a\n")

	s.close() // a restore counts once
	s.must(os.RemoveAll(s.dir))
	s.open()
	s.awaitStatus("missing", func(got folder.Status) bool { return got.Missing })
	s.sync.Restore()
	s.awaitFile("a.md", "a\n")

	s.awaitRest()
	s.must(os.Remove(s.path(folder.MarkerName))) // as git clean does
	s.await("a new marker", func() error {
		_, err := os.Stat(s.path(folder.MarkerName))
		return err
	})
}

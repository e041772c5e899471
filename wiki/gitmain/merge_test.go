package gitmain

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/merge"
)

// takeOver lets a more important quorum begin at an earlier decision, which orphans this one and all later ones.
func (w *wiki) takeOver(number uint64) {
	w.t.Helper()
	timing.Until(w.t, "main has all saves", w.main.upToDate)
	at, err := w.main.builder.followedAt(number)
	w.must(err)
	w.decideInstead(number, at.after)
}

func (w *wiki) decideInstead(number uint64, after storage.Hash) {
	w.t.Helper()
	w.must(w.quorum.Recover(number))
	id, _, _ := w.quorum.Leading()
	w.must(w.quorum.Decide(&format.Decision{Quorum: id, Number: number, After: after, Time: 1, Rules: merge.RulesVersion}))
}

// pullMerge waits until a clone has fast-forwarded to a merge.
func (w *wiki) pullMerge(clone string) {
	w.t.Helper()
	before := w.git(clone, "log", "--merges", "--format=%H")
	timing.Until(w.t, "a merge", func() bool {
		if out, _ := w.tryGit(clone, "pull", "--ff-only"); strings.Contains(out, "forced update") {
			w.t.Fatal(out)
		}
		return w.git(clone, "log", "--merges", "--format=%H") != before
	})
	w.git(clone, "fsck", "--strict")
}

func (w *wiki) mustPush(clone string) {
	w.t.Helper()
	if out, ok := w.push(clone, "push"); !ok {
		w.t.Fatal(out)
	}
}

// TestMergeOrphans orphans a history, and then the one that has merged it. Pages get no further revisions.
func TestMergeOrphans(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "one\n")
	w.awaitMain("Home", "one\n")
	a := w.clone("a")
	w.write(a, "Home.md", "two\n")
	w.write(a, ".ci/run", "true\n")
	w.must(os.Chmod(filepath.Join(w.dir, a, ".ci/run"), 0o755))
	w.mustPush(a)
	files := w.git(a, "ls-files", "-s")
	for _, number := range []uint64{2, 1} {
		w.takeOver(number)
		w.pullMerge(a)
		if now := w.git(a, "ls-files", "-s"); now != files {
			t.Errorf("from decision %d: main has\n%swant\n%s", number, now, files)
		}
	}
	if history, err := w.pages.History("Home", 0, 10); err != nil || len(history) != 2 {
		t.Errorf("%d revisions, %v", len(history), err)
	}
}

// pushLarge pushes two commits that do not fit into one step together.
func (w *wiki) pushLarge(clone string) {
	w.main.maxStep = testsize.Pick(w.t, 64<<10, w.main.maxStep)
	for i, file := range []string{".one", ".two"} {
		w.write(clone, file, noise(byte(i), w.main.maxStep/2+1))
		w.mustPush(clone)
	}
}

func TestMergeInSteps(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "one\n")
	w.awaitMain("Home", "one\n")
	a := w.clone("a")
	w.pushLarge(a)
	w.takeOver(2)
	w.pullMerge(a)
	if merges, files := w.git(a, "rev-list", "--count", "--merges", "HEAD"), w.git(a, "ls-files"); merges != "2\n" || files != ".one\n.two\nHome.md\n" {
		t.Errorf("%s merges, files %q", merges, files)
	}
}

func TestMergeTrees(t *testing.T) {
	t.Parallel()
	repo, _ := newWiki(t).main.Repo()
	c := repo.Begin(nil)
	defer c.Drop()
	tree := func(list string) storage.Hash {
		var files []gitrepo.File
		for file := range strings.FieldsSeq(list) {
			path, text, _ := strings.Cut(file, "=")
			files = append(files, gitrepo.File{Path: path, Blob: c.Put(gitrepo.Blob, []byte(text))})
		}
		h, _, err := c.ChangeFiles(gitrepo.EmptyTree, files)
		if err != nil {
			t.Fatal(err)
		}
		return h
	}
	for name, m := range map[string]struct{ ancestor, ours, theirs, want string }{
		"added":                {"", ".a=1", ".b=2", ".a=1 .b=2"},
		"changed":              {".a=1 .b=1", ".a=2 .b=1", ".a=1 .b=2", ".a=2 .b=2"},
		"deleted":              {".a=1 .b=1", ".a=1", ".b=1", ""},
		"changed alike":        {".a=1", ".a=2", ".a=2", ".a=2"},
		"changed differently":  {".a=1", ".a=2", ".a=3", ".a=2 .x/.a=3"},
		"changed and deleted":  {".a=1 .b=1", ".a=2", ".b=2", ".a=2 .b=2"},
		"file against folder":  {"", ".a/b=1", ".a=2", ".a/b=1 .x/.a=2"},
		"folder against file":  {"", "a=1", "a/.b=2", "a=1 .x/a/.b=2"},
		"pages are not merged": {"A.md=1", "A.md=1", "B.md=1 c.png=1 .erwik/conflicts=1", "A.md=1"},
	} {
		if got, err := mergeTrees(c, tree(m.ancestor), tree(m.ours), tree(m.theirs), ".x/"); err != nil || got != tree(m.want) {
			t.Errorf("%s: the tree is not %q: %v", name, m.want, err)
		}
	}
}

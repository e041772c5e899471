package subtree_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/subtree"
)

// garden is a wiki with the folder Garden, beside pages and files whose names only begin alike.
type garden struct {
	subtree.Folder
	t     *testing.T
	store *storage.Store
}

const (
	inside  = "Garden Garden/Beds Garden/Beds/North -/files/Garden/Beds/plan.txt -/files/Garden/map.txt "
	outside = "Gardener -/files/Gardener/cv.txt"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newGarden(t *testing.T) garden {
	store := must(storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem()}))
	t.Cleanup(func() { store.Close() })
	pages := page.NewService(page.Config{Store: store})
	g := garden{subtree.Folder{Name: "Garden", Wiki: rename.Wiki{Pages: pages}, Store: store}, t, store}
	for name := range strings.FieldsSeq(inside + outside) {
		g.put(name, "about "+name)
	}
	return g
}

// put saves a page. For a file, it saves a version beside any that exists.
func (g garden) put(name, text string) {
	ctx := g.t.Context()
	file, isFile := strings.CutPrefix(name, page.FilesFolder)
	if !isFile {
		must(g.Wiki.Pages.Save(ctx, page.Edit{Name: page.Name(name), Text: []byte(text), Mode: page.OnTop, Author: "ann"}))
		return
	}
	upload := must(g.store.Upload(ctx, strings.NewReader(text), 1000))
	must(g.Wiki.Pages.SaveFile(ctx, page.FileEdit{Name: page.FileName(file), Manifest: upload.Manifest(), Mode: page.Beside, Author: "ann"}))
}

// indexed returns the folder with an index of the links as they are now. In a node, the change feed keeps that current.
func (g garden) indexed() subtree.Folder {
	index := catalog.New(g.Wiki.Pages, markdown.New())
	if err := index.Load(g.t.Context()); err != nil {
		g.t.Fatal(err)
	}
	index.Reach(g.Wiki.Pages.Position())
	return subtree.Folder{Name: g.Name, Wiki: index.WithLinks(), Store: g.store}
}

func (g garden) plan() *subtree.Deletion { return must(g.indexed().Plan(g.t.Context())) }

func (g garden) delete(d *subtree.Deletion) storage.Hash {
	return must(g.Delete(g.t.Context(), d, "ann")).Hash
}

func (g garden) wantLive(want string) {
	g.t.Helper()
	live := slices.DeleteFunc(strings.Fields(inside+outside), func(name string) bool { return !g.Wiki.Pages.Exists(name) })
	if got := strings.Join(live, " "); got != want {
		g.t.Errorf("the wiki has %s, want %s", got, want)
	}
}

func TestDeletionTakesOnlyTheFolder(t *testing.T) {
	g := newGarden(t)
	d := g.plan()
	if len(d.Pages) != 3 || d.Files != 2 || d.Kept != 0 {
		t.Errorf("the plan has %v and %d files, and keeps %d; want 3 pages, 2 files and 0", d.Pages, d.Files, d.Kept)
	}
	g.wantLive(inside + outside)
	g.delete(d)
	g.wantLive(outside)
}

func TestFileStaysWhileARemainingPageUsesIt(t *testing.T) {
	g := newGarden(t)
	g.put("Gardener", "[map](/-/files/Garden/map.txt)")
	g.put("Garden/Beds", "[plan](/-/files/Garden/Beds/plan.txt)")
	d := g.plan()
	if d.Kept != 1 {
		t.Errorf("the plan keeps %d, want 1", d.Kept)
	}
	g.delete(d)
	g.wantLive("-/files/Garden/map.txt " + outside)
}

func TestFileInConflictStays(t *testing.T) {
	g := newGarden(t)
	g.put("-/files/Garden/map.txt", "another version, which an undo would not bring back")
	g.delete(g.plan())
	g.wantLive("-/files/Garden/map.txt " + outside)
}

func TestEditAfterThePlanStays(t *testing.T) {
	g := newGarden(t)
	shown := g.plan()
	g.put("Gardener", "an edit elsewhere")
	if g.plan().Digest() != shown.Digest() {
		t.Error("an edit outside the folder changes the digest, want the same")
	}
	g.put("Garden/Beds", "new work")
	if g.plan().Digest() == shown.Digest() {
		t.Error("an edit in the folder leaves the digest, want another")
	}
	g.delete(shown)
	g.wantLive("Garden/Beds " + outside)
}

func TestRestoreUndoesOnlyItsDeletion(t *testing.T) {
	g := newGarden(t)
	must(g.Wiki.Pages.Save(t.Context(), page.Edit{Name: "Garden/Beds/North", Delete: true, Mode: page.OnTop, Author: "ann"}))
	first := g.delete(g.plan())
	last, folder, err := g.LastDeletion()
	if err != nil || folder != g.Name {
		t.Fatalf("got the deletion of %q and %v, want that of %q", folder, err, g.Name)
	}
	if got := must(g.First(last.Hash)); got != first {
		t.Errorf("the last deletion begins with %s, want %s", got, first)
	}
	g.put("Garden/Beds", "a new page of that name")
	for range 2 {
		if err := g.Restore(t.Context(), first, "bob"); err != nil {
			t.Fatal(err)
		}
		g.wantLive(strings.Replace(inside, "Garden/Beds/North ", "", 1) + outside)
	}
	for name, want := range map[page.Name]string{"Garden": "about Garden", "Garden/Beds": "a new page of that name"} {
		if got := must(g.Wiki.Pages.Page(t.Context(), name)).Text; string(got) != want {
			t.Errorf("%s says %q, want %q", name, got, want)
		}
	}
}

func TestRestoredPageGetsTheDocumentsThatItLinksTo(t *testing.T) {
	g := newGarden(t)
	g.put("Garden/Beds", "[[Garden/map.txt]]")
	g.delete(g.plan())
	deletion := must(g.store.Heads("Garden/Beds.md"))[0].Hash
	must(g.Wiki.Pages.Restore(t.Context(), page.Edit{Name: "Garden/Beds", Author: "bob"}))
	must(g.indexed().RestoreFilesOf(t.Context(), "Garden/Beds", deletion, "bob"))
	g.wantLive("Garden/Beds -/files/Garden/Beds/plan.txt -/files/Garden/map.txt " + outside)
}

func TestRestoredPageGetsItsOwnFiles(t *testing.T) {
	g := newGarden(t)
	g.delete(g.plan())
	deletion := must(g.store.Heads("Garden/Beds.md"))[0].Hash
	must(g.Wiki.Pages.Restore(t.Context(), page.Edit{Name: "Garden/Beds", Author: "bob"}))
	if left := must(g.indexed().RestoreFilesOf(t.Context(), "Garden/Beds", deletion, "bob")); left != 1 {
		t.Errorf("%d files stay deleted, want 1", left)
	}
	g.wantLive("Garden/Beds -/files/Garden/Beds/plan.txt " + outside)
}

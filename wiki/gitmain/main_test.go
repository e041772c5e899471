package gitmain

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// TestCloneWaitsForLeader clones just after a restart, when no leader is known yet. An empty clone would look like the
// whole wiki.
func TestCloneWaitsForLeader(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.git("", "clone", w.url, "new")
	w.quorum.setDown(errors.New("no leader yet"))
	w.save("Home", "hello\n")
	if out, ok := w.tryGit("", "clone", w.url, "none"); ok || !strings.Contains(out, "no leader yet") {
		t.Errorf("clone without a leader: %s", out)
	}
	time.AfterFunc(time.Second, func() { w.quorum.setDown(nil) })
	w.git("", "clone", w.url, "late")
	if got := w.read("late", "Home.md"); got != "hello\n" {
		t.Errorf("the clone has %q", got)
	}
}

// TestPushAfterFailedDecision: a push still succeeds if the first decision about it fails.
func TestPushAfterFailedDecision(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "hello\n")
	a := w.clone("a")
	w.write(a, "New.md", "new\n")
	w.quorum.failNext(1)
	if out, ok := w.push(a, "New"); !ok || w.text("New") != "new\n" || w.quorum.failNext(0) != 0 {
		t.Errorf("%v: %s", ok, out)
	}
}

func TestCloneAndPush(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "hello\n")
	w.save("docs/Install", "one\ntwo\nthree\nfour\nfive\n")
	w.git("", "clone", "-q", w.url, "a")
	if got := w.read("a", "docs/Install.md"); got != "one\ntwo\nthree\nfour\nfive\n" {
		t.Fatalf("clone has %q\n%s", got, w.git("a", "log", "--stat"))
	}
	w.git("a", "fsck", "--strict")
	w.write("a", "docs/Install.md", "one\ntwo\nthree\nfour\nfive, pushed\n")
	w.write("a", "New.md", "a new page\n")
	w.git("a", "add", ".")
	w.git("a", "commit", "-q", "-m", "From git")
	w.save("docs/Install", "one, saved\ntwo\nthree\nfour\nfive\n")
	if out, ok := w.tryGit("a", "push", "-q", "origin", "main"); !ok {
		w.git("a", "pull", "-q", "--no-rebase", "--no-edit")
		t.Log(out, w.git("a", "push", "-q", "origin", "main"))
	}
	if got := w.text("New"); got != "a new page\n" {
		t.Errorf("New is %q", got)
	}
	want := "one, saved\ntwo\nthree\nfour\nfive, pushed\n"
	if got := w.text("docs/Install"); got != want {
		t.Errorf("docs/Install is %q", got)
	}
	w.git("", "clone", "-q", w.url, "b")
	if got := w.read("b", "docs/Install.md"); got != want {
		t.Errorf("second clone has %q", got)
	}
}

// TestRefusedPushes pushes files that harm a clone or that the wiki can't show. Git shows the reason, and
// the wiki does not change.
func TestRefusedPushes(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "hello\n")
	a := w.clone("a")
	link := func() {
		if err := os.Symlink("/etc/passwd", filepath.Join(w.dir, a, "link.md")); err != nil {
			t.Fatal(err)
		}
	}
	index := func(mode, path string) func() {
		return func() {
			blob := strings.TrimSpace(w.git(a, "hash-object", "-w", "Home.md"))
			if mode == "160000" {
				blob = strings.TrimSpace(w.git(a, "rev-parse", "HEAD"))
			}
			w.git(a, "-c", "core.protectNTFS=false", "update-index", "--add", "--cacheinfo", mode+","+blob+","+path)
		}
	}
	for name, c := range map[string]struct {
		change func()
		reason string
	}{
		"link":         {link, "link.md is a symbolic link"},
		"submodule":    {index("160000", "module"), "module is a submodule"},
		"short name":   {index("100644", "a/GIT~1/config"), "git refuses this name"},
		"own folder":   {func() { w.write(a, ".erwik/x", "x\n") }, "keeps the folder .erwik for itself"},
		"not UTF-8":    {func() { w.write(a, "Home.md", "\xff\xfe\xfd") }, "Home.md: "},
		"UTF-16":       {func() { w.write(a, "Home.md", "\xff\xfea\x00\r\x00\n\x00") }, "it is not UTF-8; save it as UTF-8"},
		"long page":    {func() { w.write(a, "Home.md", strings.Repeat("x", page.MaxText+1)) }, "Home.md: "},
		"CR LF":        {func() { w.write(a, "Home.md", "one\r\ntwo\r\n") }, "end in CR LF"},
		"mark":         {func() { w.write(a, "Home.md", "\ufeffone\n") }, "byte order mark"},
		"CR LF in new": {func() { w.write(a, "a b/New page.md", "one\r\n") }, "a b/New page.md has lines that end in CR LF"},
	} {
		c.change()
		if name != "submodule" && name != "short name" {
			w.git(a, "add", "-A")
		}
		w.git(a, "commit", "-q", "-m", name)
		out, ok := w.tryGit(a, "push", "origin", "main")
		if ok || !strings.Contains(out, c.reason) {
			t.Errorf("%s: accepted %v:\n%s", name, ok, out)
		}
		if got := w.text("Home"); got != "hello\n" {
			t.Errorf("%s: Home is %q", name, got)
		}
		w.git(a, "reset", "-q", "--hard", "origin/main")
		w.git(a, "clean", "-qfdx")
	}
}

// TestConflictOnMain shows one version of a page in conflict, and lists the other. Deleting the line resolves
// the conflict; editing the page alone does not.
func TestConflictOnMain(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "one\n")
	base, err := w.pages.Page(t.Context(), "Home")
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"two\n", "three\n"} {
		if _, err := w.pages.Save(t.Context(), page.Edit{Name: "Home", Text: []byte(text), Author: "Ann", Base: base.Heads, Mode: page.Beside}); err != nil {
			t.Fatal(err)
		}
	}
	a := w.clone("a")
	list := w.read(a, ".erwik/conflicts")
	shown := w.read(a, "Home.md")
	if !strings.Contains(list, "\nHome.md\t") || shown != "two\n" && shown != "three\n" {
		t.Fatalf("Home is %q, conflicts are %q", shown, list)
	}
	w.write(a, "Home.md", shown+"more\n")
	if out, ok := w.push(a, "edit"); !ok {
		t.Fatal(out)
	}
	if p, err := w.pages.Page(t.Context(), "Home"); err != nil || !p.Conflict {
		t.Fatalf("after an edit: conflict %v, %v, text %q", p.Conflict, err, p.Text)
	}
	w.git(a, "pull", "-q", "--no-rebase", "--no-edit")
	w.git(a, "rm", "-q", ".erwik/conflicts")
	w.write(a, "Home.md", "both\n")
	if out, ok := w.push(a, "resolve"); !ok {
		t.Fatal(out)
	}
	if p, err := w.pages.Page(t.Context(), "Home"); err != nil || p.Conflict || string(p.Text) != "both\n" {
		t.Errorf("after the resolution: conflict %v, %v, text %q", p.Conflict, err, p.Text)
	}
	w.save("Other", "x\n")
	if b := w.clone("b"); w.read(b, ".erwik/conflicts") != "" || w.read(b, "Home.md") != "both\n" {
		t.Errorf("a new clone has conflicts %q", w.read(b, ".erwik/conflicts"))
	}
}

// TestPushedHistory keeps the author, time and message of each pushed commit in the history of a page.
func TestPushedHistory(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "one\n")
	a := w.clone("a")
	for i, name := range []string{"Cleo", "Dan"} {
		w.write(a, "Home.md", fmt.Sprintf("text %d\n", i))
		w.write(a, "Notes/New.md", fmt.Sprintf("new %d\n", i))
		w.write(a, "img/x.bin", strings.Repeat("\x00", i+1))
		w.write(a, ".gitignore", "*.tmp\n")
		w.git(a, "add", "-A")
		w.git(a, "commit", "-q", "--author", name+" <x@example.org>", "--date", "2020-01-02T03:04:05+0200", "-m", "edit by "+name)
	}
	w.git(a, "rm", "-q", "Notes/New.md")
	if out, ok := w.push(a, "delete"); !ok {
		t.Fatal(out)
	}
	history, err := w.pages.History("Home", 0, 10)
	if err != nil || len(history) != 3 {
		t.Fatalf("%d revisions, %v", len(history), err)
	}
	for i, name := range []string{"Dan", "Cleo", "Ann"} {
		if c := history[i]; c.Author.Name != name || name != "Ann" && (c.Author.Time != 1577927045 || c.Message != "edit by "+name) {
			t.Errorf("revision %d is by %+v: %q", i, c.Author, c.Message)
		}
	}
	if w.pages.IsLive("Notes/New") || !w.pages.FileLive("img/x.bin") || w.pages.FileLive(".gitignore") {
		t.Error("deleted page, uploaded file or hidden file")
	}
	w.save("Home", "again\n")
	b := w.clone("b")
	if w.read(b, ".gitignore") != "*.tmp\n" || w.read(b, "img/x.bin") != "\x00\x00" || w.read(b, "Home.md") != "again\n" {
		t.Errorf("a later clone differs: %s", w.git(b, "ls-files", "-s"))
	}
	w.git(b, "merge-base", "--is-ancestor", strings.TrimSpace(w.git(a, "rev-parse", "HEAD")), "HEAD")
}

// TestRenameByGit: the old address leads to the new page, whose history goes on.
func TestRenameByGit(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Old name", "text\n")
	w.save("Other", "x\n")
	a := w.clone("a")
	w.git(a, "mv", "Old name.md", "New name.md")
	w.write(a, "Other.md", "y\n")
	if out, ok := w.push(a, "rename"); !ok {
		t.Fatal(out)
	}
	old, err := w.pages.Page(t.Context(), "Old name")
	if err != nil || old.Live {
		t.Fatalf("the old page: live %t, %v", old.Live, err)
	}
	if to, err := w.pages.MovedTo(t.Context(), old); err != nil || len(to) != 1 || to[0] != "New name" {
		t.Errorf("the old name leads to %q, %v", to, err)
	}
	if got := w.text("New name"); got != "text\n" {
		t.Errorf("the new page has %q", got)
	}
}

// TestPushOfHistory accepts old commits with what the wiki can't show, and says how pages have to be called.
func TestPushOfHistory(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	a := "a"
	w.git("", "init", "-q", a)
	w.git(a, "remote", "add", "origin", w.url)
	w.write(a, "a.md", "a\n")
	if err := os.Symlink("a.md", filepath.Join(w.dir, a, "link.md")); err != nil {
		t.Fatal(err)
	}
	w.git(a, "add", ".")
	w.git(a, "commit", "-qm", "with a link")
	w.git(a, "rm", "-q", "link.md")
	w.write(a, "What?.md", "q\n")
	w.git(a, "add", ".")
	w.git(a, "commit", "-qm", "without")
	out, ok := w.tryGit(a, "push", "origin", "HEAD:main")
	if !ok || !strings.Contains(out, "What?.md (rename it to What%3F.md)") {
		t.Errorf("push: %s", out)
	}
	if got := w.text("a"); got != "a\n" {
		t.Errorf("page a is %q", got)
	}
	if p, err := w.pages.Page(t.Context(), "link"); err != nil || p.Latest != nil {
		t.Errorf("the link has become a page: %v, %v", p.Latest, err)
	}
}

// TestMovedFile moves uploaded files by git. The wiki can't show the name of the author.
func TestRenamedFileKeepsItsBlobUnlessItChanges(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	save := func(name, text string, from *storage.Source) *storage.Source {
		upload, err := w.store.Upload(t.Context(), strings.NewReader(text), 1<<20)
		if err != nil {
			t.Fatal(err)
		}
		defer upload.Release()
		draft := storage.Draft{Kind: storage.KindFile, Path: name, Content: upload.Manifest().Encode(), From: from, Author: storage.Ident{Name: "Ann"}}
		saved, err := w.store.Save(t.Context(), draft)
		if err != nil {
			t.Fatal(err)
		}
		return &storage.Source{Path: name, Commit: saved[0].Hash}
	}
	old := save("old.png", "a picture", nil)
	w.clone("a")
	save("same.png", "a picture", old)
	save("edited.png", "A picture", old)
	b := w.clone("b")
	for file, want := range map[string]string{"same.png": "a picture", "edited.png": "A picture"} {
		if got := w.read(b, file); got != want {
			t.Errorf("%s has %q, want %q", file, got, want)
		}
	}
}

func TestMovedFile(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "x\n")
	upload, err := w.store.Upload(t.Context(), strings.NewReader("a picture"), 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	defer upload.Release()
	if _, err := w.pages.SaveFile(t.Context(), page.FileEdit{Name: "old.png", Manifest: upload.Manifest()}); err != nil {
		t.Fatal(err)
	}
	a := w.clone("a")
	w.git(a, "mv", "old.png", "new.png")
	w.write(a, "copy.md", w.read(a, "new.png"))
	w.write(a, "other.txt", "text\n")
	w.git(a, "add", "-A")
	w.git(a, "commit", "-q", "-m", "move")
	f := forger{w, a}
	forged := strings.Replace(f.in("", "cat-file", "commit", "HEAD"), "author Bob <bob@example.org>", "author . <.>", 1)
	w.git(a, "reset", "-q", "--hard", f.text(forged, "hash-object", "-t", "commit", "-w", "--stdin"))
	if out, ok := w.tryGit(a, "push", "origin", "main"); !ok {
		t.Fatal(out)
	}
	w.save("Home", "y\n")
	b := w.clone("b")
	for file, want := range map[string]string{"new.png": "a picture", "old.png": "", "copy.md": "a picture", "other.txt": "text\n", "Home.md": "y\n"} {
		if got := w.read(b, file); got != want {
			t.Errorf("%s has %q, want %q", file, got, want)
		}
	}
	if got := w.text("copy"); got != "a picture" {
		t.Errorf("the page has %q", got)
	}
}

// TestPushOfRenames pushes a history in which a page had three names.
func TestPushOfRenames(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "x\n")
	a := w.clone("a")
	w.write(a, "One.md", "first\n")
	w.write(a, "Other.md", "first\n")
	w.write(a, "Passing.md", "nothing\n")
	for _, step := range [][]string{{"mv", "One.md", "Two.md"}, {"rm", "-q", "Passing.md"}, {"mv", "Two.md", "Three.md"}} {
		w.git(a, "add", "-A")
		w.git(a, "commit", "-q", "-m", "before "+step[0])
		w.git(a, step...)
	}
	if out, ok := w.push(a, "last"); !ok {
		t.Fatal(out)
	}
	for old, want := range map[string]page.Name{"One": "Three", "Two": "Three", "Passing": "", "Other": ""} {
		if got := w.pages.RenamedTo(page.Name(old)); got != want {
			t.Errorf("%s leads to %q, want %q", old, got, want)
		}
	}
	if w.text("Three") != "first\n" || w.text("Other") != "first\n" {
		t.Errorf("the pages have %q and %q", w.text("Three"), w.text("Other"))
	}
	if past, err := w.pages.History("Passing", 0, 10); err != nil || len(past) > 0 {
		t.Errorf("a page that came and went has %d versions, %v", len(past), err)
	}
}

// TestPushToRenamedPage pushes an edit of a page that was renamed a moment ago. It goes to the new name.
func TestPushToRenamedPage(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, stopped)
	w.save("Old", "one two three\n\nlast\n")
	a := w.clone("a")
	w.write(a, "Old.md", "one two 3\n\nlast\n")
	from, err := w.pages.Page(t.Context(), "Old")
	if err != nil {
		t.Fatal(err)
	}
	step := page.MoveStep(from, &page.Page{Name: "New", View: &page.View{}}, from.Text)
	if _, err := w.pages.Move(t.Context(), editkind.Move, "Ann", "", []page.Step{step}, nil); err != nil {
		t.Fatal(err)
	}
	if out, ok := w.push(a, "edit"); !ok {
		t.Fatal(out)
	}
	w.save("Home", "x\n")
	b := w.clone("b")
	if got := w.read(b, "New.md"); got != "one two 3\n\nlast\n" || w.read(b, "Old.md") != "" || w.read(b, ".erwik/conflicts") != "" {
		t.Errorf("New has %q, Old %q, conflicts %q", got, w.read(b, "Old.md"), w.read(b, ".erwik/conflicts"))
	}
}

// TestPushedFiles changes and moves a file by pushes that follow each other at once.
func TestPushedFiles(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "x\n")
	a := w.clone("a")
	for _, text := range []string{"one", "two"} {
		w.write(a, "old.png", text)
		if out, ok := w.push(a, text); !ok || strings.Contains(out, "same lines") {
			t.Fatal(out)
		}
		if f, err := w.pages.File("old.png"); err != nil || !f.Live || f.Conflict || f.Shown.Author.Email != "bob@example.org" {
			t.Errorf("after the push of %s: %+v, %v", text, f, err)
		}
	}
	w.git(a, "mv", "old.png", "new.png")
	if out, ok := w.push(a, "move"); !ok {
		t.Fatal(out)
	}
	w.save("Home", "y\n")
	b := w.clone("b")
	for file, want := range map[string]string{"new.png": "two", "old.png": "", ".erwik/conflicts": "", "Home.md": "y\n"} {
		if got := w.read(b, file); got != want {
			t.Errorf("%s has %q, want %q", file, got, want)
		}
	}
}

// TestLateParent: main gets a commit after the one that follows it. The later one stays the only head.
func TestLateParent(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	var all []storage.Revision
	for _, text := range []string{"one\n", "two\n", "three\n"} {
		saved, err := w.pages.Save(t.Context(), page.Edit{Name: "Home", Text: []byte(text), Mode: page.OnTop})
		if err != nil {
			t.Fatal(err)
		}
		r, err := w.store.Revision(saved.Commit.Hash)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, r)
	}
	heads, err := headsAfter(w.main.cfg.Store, nil, all[2:])
	if err == nil {
		heads, err = headsAfter(w.main.cfg.Store, heads, all[:1])
	}
	if err != nil || len(heads) != 1 || heads[0].Hash != all[2].Hash {
		t.Errorf("the heads are %v, %v, want %s", heads, err, all[2].Hash)
	}
}

// TestFileReturnsAfterPush: a file gives way to a folder of the same name, until a push deletes the folder.
func TestFileReturnsAfterPush(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "x\n")
	a := w.clone("a")
	w.write(a, "README", "a file\n")
	if out, ok := w.push(a, "file"); !ok {
		t.Fatal(out)
	}
	w.save("README/x", "page\n")
	w.git(a, "pull", "-q")
	if got := w.read(a, "README/x.md"); got != "page\n" {
		t.Fatalf("the folder has %q", got)
	}
	w.git(a, "rm", "-rq", "README")
	if out, ok := w.push(a, "no folder"); !ok {
		t.Fatal(out)
	}
	w.save("Home", "y\n")
	if got := w.read(w.clone("b"), "README"); got != "a file\n" {
		t.Errorf("a new clone has the file with %q", got)
	}
}

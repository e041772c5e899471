package folder_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

func TestBothWays(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"Home.md": "# Home\n", "Guides/Bike.md": "chain\n", "pic.png": "\x89PNG"})
	s.awaitPage("Home", "# Home\n")
	s.awaitPage("Guides/Bike", "chain\n")
	s.edit("Guides/Bike", "chain and tube\n")
	s.awaitFile("Guides/Bike.md", "chain and tube\n")
	s.edit("New/Deep/Page", "x\n")
	s.awaitFile("New/Deep/Page.md", "x\n")
	s.write("Home.md", "# Start\n")
	s.awaitPage("Home", "# Start\n")
	_, err := s.pages.Save(t.Context(), page.Edit{Name: "New/Deep/Page", Delete: true, Mode: page.OnTop})
	s.must(err)
	s.awaitFile("New/Deep/Page.md", "")
	s.await("empty folders are removed", func() error {
		if _, err := os.Stat(s.path("New")); !errors.Is(err, fs.ErrNotExist) {
			return errors.New("New is still there")
		}
		return nil
	})
	s.await("the picture", func() error {
		f, err := s.pages.File("pic.png")
		if err == nil && !f.Live {
			err = errors.New("missing")
		}
		return err
	})
	s.must(os.Remove(s.path("Home.md")))
	s.awaitPage("Home", "")
}

// TestConflict: a file and the page change the same words. The file keeps its text, and
// gets the result when a user has decided.
func TestConflict(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"a.md": "the door is green\n"})
	s.awaitPage("a", "the door is green\n")
	s.close()
	s.write("a.md", "the door is red\n")
	s.edit("a", "the door is blue\n")
	s.open()
	s.await("a conflict", func() error {
		p, err := s.pages.Page(t.Context(), "a")
		if err == nil && (!p.Conflict || len(p.Versions) != 2) {
			err = fmt.Errorf("conflict %v, %d versions", p.Conflict, len(p.Versions))
		}
		return err
	})
	s.awaitRest()
	s.awaitFile("a.md", "the door is red\n")
	s.write("a.md", "the door is dark red\n")
	s.await("the newer text", func() error {
		p, err := s.pages.Page(t.Context(), "a")
		if err == nil && (!p.Conflict || len(p.Versions) != 2 || !bytes.Contains(append(p.Versions[0].Text, p.Versions[1].Text...), []byte("dark red"))) {
			err = fmt.Errorf("%d versions", len(p.Versions))
		}
		return err
	})
	s.edit("a", "the door is open\n")
	s.awaitFile("a.md", "the door is open\n")
}

// TestFirstContact: both sides have content.
func TestFirstContact(t *testing.T) {
	t.Parallel()
	s := share(t, nil)
	s.close()
	s.edit("same", "x\n")
	s.edit("old", "first\n")
	s.edit("old", "second\n")
	s.edit("other", "wiki\n")
	s.edit("only", "here\n")
	for file, text := range map[string]string{"same.md": "x\r\n", "old.md": "first\n", "other.md": "folder\n", "new.md": "new\n"} {
		s.write(file, text)
	}
	p, err := folder.Try(t.Context(), s.cfg)
	s.must(err)
	if p.Equal != 1 || p.Updated != 1 || p.NewFiles != 1 || p.NewPages != 1 || len(p.Differ) != 1 || len(p.Unfit) != 0 {
		t.Errorf("preview: %+v", p)
	}
	s.open()
	s.awaitPage("new", "new\n")
	s.awaitFile("only.md", "here\n")
	s.awaitFile("old.md", "second\n")
	s.awaitRest()
	s.awaitFile("same.md", "x\r\n")
	s.awaitFile("other.md", "folder\n")
	if p, err := s.pages.Page(t.Context(), "other"); err != nil || !p.Conflict {
		t.Errorf("two different texts are no conflict: %+v, %v", p, err)
	}
}

// TestForm: a file keeps its line ends, byte order mark and permissions.
func TestForm(t *testing.T) {
	t.Parallel()
	for name, bytes := range map[string][2]string{
		"CR LF": {"a\r\nb\r\n", "a\r\nB\r\n"}, "mark": {"\ufeffa\nb\n", "\ufeffa\nB\n"}, "CR": {"a\rb\r", "a\rB\r"},
		"UTF-16": {"\xff\xfea\x00\r\x00\n\x00b\x00\r\x00\n\x00", "\xff\xfea\x00\r\x00\n\x00B\x00\r\x00\n\x00"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := share(t, map[string]string{"a.md": bytes[0]})
			s.must(os.Chmod(s.path("a.md"), 0o600))
			s.awaitPage("a", "a\nb\n")
			s.edit("a", "a\nB\n")
			s.awaitFile("a.md", bytes[1])
			if info, err := os.Stat(s.path("a.md")); err != nil || info.Mode().Perm() != 0o600 {
				t.Errorf("mode %v, %v", info.Mode(), err)
			}
		})
	}
}

// TestRename: the history of a page stays one when its file or folder is renamed.
func TestRename(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"a/one.md": "1\n", "a/two.md": "2\n", "a/pic.png": "x"})
	s.awaitPage("a/one", "1\n")
	s.awaitPage("a/two", "2\n")
	s.awaitRest()
	s.must(os.Rename(s.path("a"), s.path("b")))
	s.awaitPage("b/one", "1\n")
	s.awaitPage("b/two", "2\n")
	s.awaitPage("a/one", "")
	gone, err := s.pages.Page(t.Context(), "a/one")
	s.must(err)
	if to, err := s.pages.MovedTo(t.Context(), gone); err != nil || len(to) != 1 || to[0] != "b/one" {
		t.Errorf("a/one was moved to %v, %v", to, err)
	}
}

// TestVanished: many files are gone at once. Their pages stay until a user decides.
func TestVanished(t *testing.T) {
	t.Parallel()
	files := map[string]string{}
	for i := range 30 {
		files[fmt.Sprintf("n%d.md", i)] = fmt.Sprintln("note", i)
	}
	s := share(t, files)
	for i := range 30 {
		s.awaitPage(page.Name(fmt.Sprintf("n%d", i)), fmt.Sprintln("note", i))
	}
	s.awaitRest()
	gone := func(want int) {
		t.Helper()
		s.await("the question", func() error {
			if got := s.sync.Status().Gone; got != want {
				return fmt.Errorf("%d files are gone, want %d", got, want)
			}
			return nil
		})
	}
	for file := range files {
		s.must(os.Remove(s.path(file)))
	}
	gone(30)
	if n := s.store.Stats().Pages; n != 30 {
		t.Fatalf("%d pages are left", n)
	}
	if n := s.sync.Restore(); n != 30 {
		t.Errorf("%d files come back", n)
	}
	for file, text := range files {
		s.awaitFile(file, text)
	}
	s.awaitRest()
	for file := range files {
		s.must(os.Remove(s.path(file)))
	}
	gone(30)
	s.sync.Confirm()
	for i := range 30 {
		s.awaitPage(page.Name(fmt.Sprintf("n%d", i)), "")
	}
}

// TestMissingFolder: the disk of the folder is not there when the node starts.
func TestMissingFolder(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"a.md": "x\n"})
	s.awaitPage("a", "x\n")
	s.close()
	s.must(os.Rename(s.dir, s.dir+"-away"))
	s.open()
	s.await("the state", func() error {
		if !s.sync.Status().Missing {
			return errors.New("not missing")
		}
		return nil
	})
	s.awaitPage("a", "x\n")
	s.close()
	s.must(os.Rename(s.dir+"-away", s.dir))
	s.open()
	s.write("a.md", "y\n")
	s.awaitPage("a", "y\n")
}

// TestIgnored: files that are nobody's notes, and links.
func TestIgnored(t *testing.T) {
	t.Parallel()
	outside := t.TempDir()
	s := share(t, map[string]string{".obsidian/app.json": "{}", ".trash/x.md": "x", "a.md~": "x", "#a.md#": "x", ".#a.md": "x", "~$b.docx": "x", "a.md": "a\n"})
	s.must(os.WriteFile(filepath.Join(outside, "secret.md"), []byte("secret\n"), 0o666))
	s.must(os.Symlink(outside, s.path("out")))
	s.must(os.Symlink(filepath.Join(outside, "secret.md"), s.path("link.md")))
	s.awaitPage("a", "a\n")
	s.edit("out/new", "must not leave the folder\n")
	s.await("the reason", func() error {
		if why := s.sync.Status().Unfit["out/new.md"]; !strings.Contains(why, "link") {
			return fmt.Errorf("%q", why)
		}
		return nil
	})
	if _, err := os.Stat(filepath.Join(outside, "new.md")); !errors.Is(err, fs.ErrNotExist) {
		t.Error("a page was written through a link")
	}
	if n := s.store.Stats(); n.Pages != 2 || n.Files != 0 {
		t.Errorf("%d pages, %d files", n.Pages, n.Files)
	}
}

// TestPrefix: the folder holds the pages below a prefix.
func TestPrefix(t *testing.T) {
	t.Parallel()
	s := share(t, nil)
	s.close()
	s.cfg.Prefix = "Work"
	s.write("plan.md", "p\n")
	s.open()
	s.awaitPage("Work/plan", "p\n")
	s.edit("Work/Team/list", "l\n")
	s.awaitFile("Team/list.md", "l\n")
	s.edit("Private", "no\n")
	s.edit("Work/last", "z\n")
	s.awaitFile("last.md", "z\n")
	if _, err := os.Stat(s.path("Private.md")); !errors.Is(err, fs.ErrNotExist) {
		t.Error("a page outside the prefix was written")
	}
}

// TestOldText: while the node is stopped, a user undoes an edit in one file, and another
// file comes back from a backup.
func TestOldText(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"undone.md": "[ ] milk\n", "backup.md": "[ ] milk\n"})
	s.awaitPage("undone", "[ ] milk\n")
	s.awaitPage("backup", "[ ] milk\n")
	saved, err := os.Stat(s.path("backup.md"))
	s.must(err)
	for _, name := range []string{"undone", "backup"} {
		s.write(name+".md", "[x] milk\n")
		s.awaitPage(page.Name(name), "[x] milk\n")
	}
	s.awaitRest()
	s.close()
	s.write("undone.md", "[ ] milk\n")
	s.write("backup.md", "[ ] milk\n")
	s.must(os.Chtimes(s.path("backup.md"), saved.ModTime(), saved.ModTime()))
	s.open()
	s.awaitPage("undone", "[ ] milk\n")
	s.awaitFile("backup.md", "[x] milk\n")
	s.awaitPage("backup", "[x] milk\n")
}

// TestFileAndFolder: a file takes the name of a folder, and a folder that of a file.
func TestFileAndFolder(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"x.md/y.md": "y\n", "z.md": "z\n"})
	s.awaitPage("x.md/y", "y\n")
	s.awaitPage("z", "z\n")
	s.awaitRest()
	s.must(os.RemoveAll(s.path("x.md")))
	s.write("x.md", "x\n")
	s.awaitPage("x", "x\n")
	s.awaitPage("x.md/y", "")
	s.must(os.Remove(s.path("z.md")))
	s.write("z.md/new.md", "new\n")
	s.awaitPage("z.md/new", "new\n")
	s.awaitPage("z", "")
	s.edit("z", "again\n")
	s.await("the reason", func() error {
		if why := s.sync.Status().Unfit["z.md"]; !strings.Contains(why, "a folder has the same name") {
			return fmt.Errorf("%q", why)
		}
		return nil
	})
}

// TestEditAfterRename: a user renames a folder, and then edits files in it and below.
func TestEditAfterRename(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"a/1.md": "1\n", "a/deep/2.md": "2\n"})
	s.awaitPage("a/1", "1\n")
	s.awaitPage("a/deep/2", "2\n")
	s.awaitRest()
	s.must(os.Rename(s.path("a"), s.path("b")))
	s.awaitPage("b/1", "1\n")
	s.awaitPage("b/deep/2", "2\n")
	s.awaitRest()
	s.write("b/1.md", "one\n")
	s.write("b/deep/2.md", "two\n")
	s.awaitPage("b/1", "one\n")
	s.awaitPage("b/deep/2", "two\n")
}

// TestWrittenWhileRemoved: a user saves a file while the node removes it, because its page
// was deleted. Then the page comes back.
func TestWrittenWhileRemoved(t *testing.T) {
	t.Parallel()
	const pages = 20
	files := map[string]string{}
	for i := range pages {
		files[fmt.Sprintf("n%d.md", i)] = fmt.Sprintln("note", i)
	}
	s := share(t, files)
	for i := range pages {
		s.awaitPage(page.Name(fmt.Sprintf("n%d", i)), fmt.Sprintln("note", i))
	}
	s.awaitRest()
	for i := range pages {
		name := page.Name(fmt.Sprintf("n%d", i))
		_, err := s.pages.Save(t.Context(), page.Edit{Name: name, Delete: true, Mode: page.OnTop})
		s.must(err)
		s.awaitFile(string(name)+".md", "")
		s.write(string(name)+".md", "again\n")
	}
	for i := range pages {
		s.awaitPage(page.Name(fmt.Sprintf("n%d", i)), "again\n")
	}
}

// TestRenameEqualFiles: a folder with equal files is renamed. Each page keeps its own history.
func TestRenameEqualFiles(t *testing.T) {
	t.Parallel()
	const pages = 10
	files := map[string]string{}
	for i := range pages {
		files[fmt.Sprintf("a/n%d.md", i)] = "template\n"
	}
	s := share(t, files)
	for i := range pages {
		s.awaitPage(page.Name(fmt.Sprintf("a/n%d", i)), "template\n")
	}
	s.awaitRest()
	s.must(os.Rename(s.path("a"), s.path("b")))
	for i := range pages {
		from, to := page.Name(fmt.Sprintf("a/n%d", i)), page.Name(fmt.Sprintf("b/n%d", i))
		s.awaitPage(to, "template\n")
		s.awaitPage(from, "")
		gone, err := s.pages.Page(t.Context(), from)
		s.must(err)
		if got, err := s.pages.MovedTo(t.Context(), gone); err != nil || len(got) != 1 || got[0] != to {
			t.Errorf("%s was moved to %v, %v", from, got, err)
		}
	}
}

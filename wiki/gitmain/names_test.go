package gitmain

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
)

// TestFrozenNames pins the bytes that names put into trees and messages. Released versions compute the same.
func TestFrozenNames(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ path, file, shown string }{
		{"Home.md", "Home.md", "Home"},
		{"a:b.md", "a%3Ab.md", "a:b"},
		{"a/_b.md", "a/_b.md", "a/_b"},
		{"Imported/_b.md", "Imported/_b.md", "Imported/_b"},
		{"Registry.md", "Registry.md", "Registry"},
		{"registry.png", "registry.png", "registry.png"},
		{"registry.md/x.md", "registry.md/x.md", "registry.md/x"},
		{"_Sidebar.md", "", "_Sidebar.md"},
		{"_files/a.png", "", "_files/a.png"},
		{"registry", "", "registry"},
		{"registry/Docker.md", "", "registry/Docker.md"},
		{"register.md", "", "register.md"},
		{"system/x.md", "", "system/x.md"},
	} {
		if file, ok := gitPath(c.path); file != c.file || ok != (c.file != "") || shown(c.path) != c.shown {
			t.Errorf("%s is the file %q, shown as %q; want %q and %q", c.path, file, shown(c.path), c.file, c.shown)
		}
		if _, _, ok := wikiPath(c.path); ok && c.file == "" {
			t.Errorf("a push of %s edits the wiki", c.path)
		}
	}
}

// TestOmittedNames: neither saves nor pushes of omitted names reach the other side.
func TestOmittedNames(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("register", "wiki\n")
	w.save("Home", "hello\n")
	w.awaitMain("Home", "hello\n")
	a := w.clone("a")
	if files := w.git(a, "ls-files"); files != "Home.md\n" {
		t.Errorf("the clone has %q", files)
	}
	w.write(a, "register.md", "git\n")
	if out, ok := w.push(a, "omitted"); !ok || !strings.Contains(out, "because of their names: register.md") {
		t.Errorf("push: %s", out)
	}
	if got := w.text("register"); got != "wiki\n" {
		t.Errorf("the page has %q", got)
	}
}

// TestInvalidPushCommit: watchers get invalid commits of other members, with any path.
func TestInvalidPushCommit(t *testing.T) {
	t.Parallel()
	m := &Main{}
	for _, path := range []string{"", "x", ".erwik/push/", "elsewhere/" + storage.Hash{1}.String()} {
		for _, hidden := range []bool{false, true} {
			m.committed([]storage.Committed{{Commit: &storage.Commit{Kind: storage.KindPush, Path: path}, Hidden: hidden}})
		}
	}
	if len(m.leader.requests) > 0 {
		t.Errorf("requests: %v", m.leader.requests)
	}
}

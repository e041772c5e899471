package ignore

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

// ignoredIn returns the sorted files that Find finds in the source at dir.
func ignoredIn(t *testing.T, dir string) []string {
	t.Helper()
	tree, err := filetree.Open(dir, "")
	if err != nil {
		t.Fatal(err)
	}
	inv := inventorytest.New(t, dir, "")
	inv.UseTree(tree)
	files, err := inv.List()
	if err != nil {
		t.Fatal(err)
	}
	ignored, err := Find(inv, files)
	if err != nil {
		t.Fatal(err)
	}
	return slices.Sorted(maps.Keys(ignored))
}

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	out, err := exec.Command("git", append([]string{"-C", dir}, args...)...).Output()
	if err != nil {
		t.Fatalf("git %v: %v", args, err)
	}
	return string(out)
}

// setHome gives git and the importer the same settings of a user.
func setHome(t *testing.T, files map[string]string) {
	home := inventorytest.Write(t, files)
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	t.Setenv("XDG_CONFIG_HOME", filepath.Join(home, ".config"))
}

var lists = []string{
	"*.key", "*.key\n!docs/", "*\n!*/\n!*.md", "docs/\n!docs/a.md", "docs/*\n!docs/a.md", "docs/**\n!docs/a.md", "/a.md", "docs/a.md", "deep/",
	"a.md/", "**/deep", "**/deep/*.md", "docs/**/b.key", "docs/**/*", "docs/**/*.md", "**", "/**/a.md", "[!a].*", "a**.md", "/d*/*", "?.key",
	"\uFEFFa.md\r\n*.key\r\n", "a.md  \n# b.key\n", " a.md", `\#c.md`, "#c.md", "工资/", "/\n!\n[", "*.md\n!deep", "docs/deep/**/",
}

func TestAgreesWithGit(t *testing.T) {
	setHome(t, nil)
	files := map[string]string{"docs/deep/.gitignore": "!b.key\nc.txt\n"}
	for file := range strings.FieldsSeq("a.md b.key #c.md 工资/a.md docs/a.md docs/b.key docs/c.txt docs/deep/a.md docs/deep/b.key docs/deep/c.txt docs/deep/er/d.md") {
		files[file] = "x"
	}
	dir := inventorytest.Write(t, files)
	git(t, dir, "init")
	for _, list := range lists {
		if err := os.WriteFile(filepath.Join(dir, listName), []byte(list), 0o600); err != nil {
			t.Fatal(err)
		}
		want := strings.FieldsFunc(git(t, dir, "ls-files", "-z", "--others", "--ignored", "--exclude-standard"), func(r rune) bool { return r == 0 })
		slices.Sort(want)
		if got := ignoredIn(t, dir); !slices.Equal(got, want) {
			t.Errorf("%q ignores %q, want %q", list, got, want)
		}
	}
}

func TestRepositoryAroundTheSource(t *testing.T) {
	setHome(t, map[string]string{".gitconfig": "[core]\n\texcludesfile = ~/mine\n", "mine": "notes.md\n"})
	dir := inventorytest.Write(t, map[string]string{
		".gitignore": "*.key\n/site/docs/private/\nbuilt/\n", "built/a.key": "x",
		"site/docs/a.md": "x", "site/docs/A.KEY": "x", "site/docs/tracked.key": "x", "site/docs/notes.md": "x", "site/docs/local.md": "x",
		"site/docs/private/b.md": "x", "site/docs/private/tracked.md": "x", "site/docs/inner/own.key": "x",
	})
	git(t, dir, "init")
	git(t, dir, "config", "core.ignoreCase", "true")
	git(t, dir, "add", "--force", "site/docs/tracked.key", "site/docs/private/tracked.md")
	git(t, dir, "init", "site/docs/inner")
	if err := os.WriteFile(filepath.Join(dir, ".git", "info", "exclude"), []byte("local.md\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for source, want := range map[string]string{"site/docs": "A.KEY local.md notes.md private/b.md", "built": ""} {
		if got := strings.Join(ignoredIn(t, filepath.Join(dir, source)), " "); got != want {
			t.Errorf("%s: got %q, want %q", source, got, want)
		}
	}
}

func TestListWithoutRepository(t *testing.T) {
	dir := inventorytest.Write(t, map[string]string{".gitignore": "*.md", "docs/.gitignore": "*.key", "docs/a.md": "x", "docs/b.key": "x"})
	if got := ignoredIn(t, filepath.Join(dir, "docs")); !slices.Equal(got, []string{"b.key"}) {
		t.Errorf("got %q, want only b.key", got)
	}
}

func FuzzParse(f *testing.F) {
	for _, list := range lists {
		f.Add(list, "docs/a.md")
	}
	f.Fuzz(func(t *testing.T, text, file string) {
		for _, p := range parse(text) {
			if path := strings.Split(file, "/"); p.matches(path, false) && !p.matches(path, true) {
				t.Errorf("a pattern in %q matches the file %q, want it to match such a folder too", text, file)
			}
		}
	})
}

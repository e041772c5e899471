package runtime

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestCanonical(t *testing.T) {
	for address, want := range map[string]string{
		"https://ci:secret@Git.example/team/shop.git/": "git.example/team/shop",
		"ssh://git@git.example:2222/team/shop":         "git.example/team/shop",
		"git@git.example:team/shop.git":                "git.example/team/shop",
		"git.example:team/blog":                        "git.example/team/blog",
		"file:///srv/my%20shop.git":                    "/srv/my shop",
		"/srv/a:b/.git":                                "/srv/a:b",
	} {
		if got := canonical(address); got != want {
			t.Errorf("%s: %q, want %q", address, got, want)
		}
	}
}

func FuzzCanonical(f *testing.F) {
	f.Add("git@git.example:team/shop.git")
	f.Fuzz(func(t *testing.T, address string) {
		if got := canonical(address); !strings.Contains(got, "/") {
			t.Errorf("%q has no path: %q", address, got)
		}
	})
}

func TestCheckoutsShareAnID(t *testing.T) {
	dir := t.TempDir()
	setup := exec.Command("sh", "-ec", `
		git init shop; mkdir shop/api plain; touch shop/index.js shop/api/index.js
		git -C shop add .; git -C shop -c user.name=a -c user.email=a@example.org commit -m first
		git clone shop clone
		git clone --depth 1 --origin other "file://$PWD/shop" shallow
		git -C shop worktree add ../tree
		git clone shop relative; git -C relative remote set-url origin ../shop
		git clone --origin template shop blog; git -C blog remote add origin git@git.example:blog`)
	setup.Dir = dir
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Setenv("GIT_DIR", filepath.Join(dir, "shop", ".git"))
	for pair, want := range map[[2]string]bool{
		{"shop", "clone"}:                        true,
		{"clone", "shallow"}:                     true,
		{"clone", "relative"}:                    true,
		{"shop/api", "tree/api"}:                 true,
		{"clone/index.js", "shallow/index.js"}:   true,
		{"clone/index.js", "clone/api/index.js"}: false,
		{"clone", "blog"}:                        false,
		{"shop", "plain"}:                        false,
	} {
		first, second := ProjectIDs(t.Context(), filepath.Join(dir, pair[0])), ProjectIDs(t.Context(), filepath.Join(dir, pair[1]))
		if got := slices.ContainsFunc(first, func(id string) bool { return slices.Contains(second, id) }); got != want {
			t.Errorf("%s: one project: %t", pair, got)
		}
	}
}

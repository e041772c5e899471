//go:build linux

package build

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/services/runtime/bundle"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/guest"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == child.Argument {
		os.Exit(guest.Main())
	}
	os.Exit(m.Run())
}

func TestBuildCommand(t *testing.T) {
	hidden, cache := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(hidden, "key"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ driver, command, want string }{
		{"process", "mkdir target && cp a target/CACHEDIR.TAG", "[a target/CACHEDIR.TAG]"},
		{"static", "mkdir dist && cp a dist/index.html && cp a index.html", "[index.html]"},
		{"static", "true", "there is no index.html in dist"},
		{"process", "cat " + hidden + "/key", "Permission denied"},
		{"process", "touch " + cache + "/poison", "Permission denied"},
		{"process", fmt.Sprintf("cat /proc/%d/cmdline", os.Getpid()), "Permission denied"},
		{"process", `NODE_OPTIONS=--no-warnings node -p '"uses " + (process.memoryUsage().rss > 1e6)'`, "uses true"},
		{"process", `python -c 'print("six", 2 * 3)'`, "six 6"},
		// dd holds its buffer for as long as nobody reads from the pipe.
		{"process", `setsid sh -c 'dd if=/dev/zero bs=400M count=1 | sleep 60' & wait`, "out of memory"},
	} {
		var log strings.Builder
		source := bundle.Reader(tree("a"), ".")
		b := Build{
			Plan:   Plan{Driver: c.driver, Build: c.command},
			Source: source, Work: t.TempDir(), Cache: cache, Hidden: hidden, Log: &log, Memory: 300 << 20,
		}
		var made bundle.Outline
		_, err := b.Run(t.Context(), func(artifact io.Reader) (err error) {
			made, err = bundle.ReadOutline(artifact, ".", func(string) bool { return false })
			return err
		})
		source.Close()
		if got := fmt.Sprint(made.Names, err, log.String()); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", c.command, got, c.want)
		}
	}
}

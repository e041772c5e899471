package exporter

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/manifest"
)

// fakeNode has the attachments of one commit, in states that a real node is hard to hold in.
type fakeNode struct {
	status   api.Status
	files    []string
	outdated bool
	cutOff   string // the last segment of the file whose download breaks off
}

func newFakeNode(files ...string) *fakeNode {
	return &fakeNode{files: files, status: api.Status{Ready: true, Vector: map[storage.LogID]uint64{{}: 1}}}
}

func (n *fakeNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if n.outdated {
		w.Header().Set(api.OutdatedHeader, "true")
	}
	out := json.NewEncoder(w)
	switch path.Base(r.URL.Path) {
	case "status":
		out.Encode(n.status)
	case "pages", "order", "rules":
		io.WriteString(w, `{"items": []}`)
	case "files":
		out.Encode(api.List[api.File]{Items: api.Map(n.files, func(name string) api.File { return api.File{Path: name, Heads: []storage.Hash{{1}}} })})
	case storage.Hash{1}.String():
		out.Encode(api.Story{Sequence: 1})
	default:
		if path.Base(r.URL.Path) == n.cutOff {
			w.Header().Set("Content-Length", "100")
			return
		}
		io.WriteString(w, "content")
	}
}

func (n *fakeNode) prune(t *testing.T, dir string) (Result, error) {
	server := httptest.NewServer(n)
	defer server.Close()
	return Run(t.Context(), apiclient.Client{URL: server.URL}, dir, Options{Prune: true, Progress: func(string, int, int) {}})
}

// goodCopy returns the folder of an export with one file, which must be whole when check is called.
func goodCopy(t *testing.T) (dir string, check func()) {
	dir = t.TempDir()
	if _, err := newFakeNode("docs/a.txt").prune(t, dir); err != nil {
		t.Fatal(err)
	}
	return dir, func() {
		t.Helper()
		if content, err := os.ReadFile(filepath.Join(dir, "docs/a.txt")); string(content) != "content" {
			t.Fatalf("the copy has %q, %v", content, err)
		}
	}
}

func TestOnlyACompleteExportPrunes(t *testing.T) {
	dir, check := goodCopy(t)
	for state, change := range map[string]func(*fakeNode){
		"copying":             func(n *fakeNode) { n.status.Copying = &api.Copy{} },
		"not ready":           func(n *fakeNode) { n.status.Ready = false },
		"partly closed":       func(n *fakeNode) { n.status.Partial = true },
		"behind since then":   func(n *fakeNode) { n.outdated = true },
		"told of the commit":  func(n *fakeNode) { n.status.Vector = nil },
		"with a failing file": func(n *fakeNode) { n.files = []string{strings.Repeat("?", 200)} },
	} {
		n := newFakeNode()
		change(n)
		if r, err := n.prune(t, dir); err != nil || !slices.Equal(r.Stale.Unknown, []string{"docs/a.txt"}) {
			t.Errorf("%s: %+v, %v", state, r, err)
		}
		check()
	}
	r, err := newFakeNode().prune(t, dir)
	if left, _ := os.ReadDir(dir); err != nil || len(r.Stale.Pruned) != 1 || len(left) != 1 {
		t.Errorf("in the end: %+v, %v, and %v is left", r, err, left)
	}
}

func TestCutDownloadKeepsTheOldFile(t *testing.T) {
	dir, check := goodCopy(t)
	n := newFakeNode("docs/a.txt")
	n.cutOff = "a.txt"
	r, err := n.prune(t, dir)
	if left, _ := os.ReadDir(filepath.Join(dir, "docs")); err != nil || len(r.Failed) != 1 || len(left) != 1 {
		t.Errorf("got %+v, %v, and %v is left", r, err, left)
	}
	check()
}

func TestExportGoesOnAfterACutDownload(t *testing.T) {
	n, dir := newFakeNode("film.mp4", "photo.jpg"), t.TempDir()
	n.cutOff = "film.mp4"
	r, err := n.prune(t, dir)
	if err != nil || r.Files != 1 || r.Incomplete == "" || len(r.Failed) != 1 || !strings.Contains(r.Failed[0].Error(), "film.mp4") {
		t.Errorf("got %+v, %v; want the film named, and the photo exported", r, err)
	}
	if written, _ := filepath.Glob(filepath.Join(dir, "[fp]*")); !slices.Equal(written, []string{filepath.Join(dir, "photo.jpg")}) {
		t.Errorf("got the files %q, want only the photo", written)
	}
}

// TestRenameToTheSameFile: the link stands for a file system that ignores case.
func TestRenameToTheSameFile(t *testing.T) {
	dir, check := goodCopy(t)
	if err := os.Symlink("docs", filepath.Join(dir, "Docs")); err != nil {
		t.Fatal(err)
	}
	if _, err := newFakeNode("Docs/a.txt").prune(t, dir); err != nil {
		t.Fatal(err)
	}
	check()
}

func TestLinkOutOfTheFolderIsNamed(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink("../other.md", filepath.Join(dir, "Plan.md")); err != nil {
		t.Fatal(err)
	}
	f, err := openFolder(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	_, err = f.write("Plan.md", strings.NewReader("text"), false)
	if err == nil || !strings.Contains(err.Error(), "is a symbolic link") {
		t.Errorf("got %v", err)
	}
}

// TestTwinsOnDiskThatIgnoresCase: the names decide, because such a disk may give each spelling its own inode number.
func TestTwinsOnDiskThatIgnoresCase(t *testing.T) {
	f, err := openFolder(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for _, file := range []string{"IT.md", "Maße.md", "ΟΔΟΣ.md"} {
		if _, err := f.write(file, strings.NewReader(file), false); err != nil {
			t.Fatal(err)
		}
	}
	f.caseless = true
	for file, want := range map[string]string{"It.md": "It (2).md", "Masse.md": "Masse.md", "οδος.md": "οδος (2).md"} {
		if got := manifest.WithoutClash(file, f.isTaken); got != want {
			t.Errorf("%s is written as %s, want %s", file, got, want)
		}
	}
	if !f.hasWritten("it.md", "") {
		t.Error("a file that was just written would be pruned under its earlier spelling")
	}
}

func TestChangedFileIsMovedAside(t *testing.T) {
	dir, check := goodCopy(t)
	if err := os.WriteFile(filepath.Join(dir, "docs/a.txt"), []byte("mine"), 0o644); err != nil {
		t.Fatal(err)
	}
	r, err := newFakeNode("docs/a.txt").prune(t, dir)
	kept, _ := filepath.Glob(filepath.Join(dir, ReplacedFolder, "docs/*"))
	if err != nil || len(kept) != 1 || len(r.Warnings) != 1 {
		t.Fatalf("got %+v, %v, and %v is kept", r, err, kept)
	}
	if content, err := os.ReadFile(kept[0]); string(content) != "mine" {
		t.Errorf("kept %q, %v", content, err)
	}
	check()
}

func TestFirstExportKeepsOtherPeoplesFiles(t *testing.T) {
	dir := t.TempDir()
	for name, content := range map[string]string{"own.txt": "mine", "equal.txt": "content"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	r, err := newFakeNode("own.txt", "equal.txt", "new.txt").prune(t, dir)
	kept, _ := filepath.Glob(filepath.Join(dir, ReplacedFolder, "*"))
	if err != nil || r.Files != 3 || len(kept) != 1 || len(r.Warnings) != 1 || len(r.Replaced) != 0 {
		t.Fatalf("got %+v, %v, and %v is kept", r, err, kept)
	}
	if content, err := os.ReadFile(kept[0]); string(content) != "mine" {
		t.Errorf("kept %q, %v", content, err)
	}
}

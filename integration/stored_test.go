package integration

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A stored mesh is a folder with the data directories e1 and e2 of an earlier release, and the file
// stored.json. recordMesh makes one; testdata/stored has their archives.

// storedMesh is stored.json: what the release that wrote the data served.
type storedMesh struct {
	Content storedContent
	Token   string // unused
	Main    string // tip of the git branch, if the release had one
}

type storedContent struct {
	Digest string
	Pages  map[string]storedPage
	Files  map[string]string // SHA-256 by name
	Bans   []struct{ Name, By string }
}

type storedPage struct {
	Text     string
	Heads    []string
	Conflict bool
	History  struct{ Items []storedRevision } // by hash, because each node lists them in its order of arrival
}

type storedRevision struct{ Commit, Author, Summary, Time string }

// storedNetwork has the hosts of a stored mesh at the addresses that their records name.
func storedNetwork(t *testing.T) *network { return newNetwork(t, "e1", "e2", "e3", "e4") }

// storedNode describes a node of a stored mesh. It has neither --join nor a secret.
func (w *network) storedNode(dir, host string) *node {
	n := w.node(host)
	n.dir, n.env = filepath.Join(dir, host), nil
	return n
}

func unpackStored(t *testing.T, name string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if out, err := exec.Command("tar", "-xzf", "testdata/stored/"+name+".tar.gz", "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("unpack %s: %v: %s", name, err, out)
	}
	return dir
}

func readStored(t *testing.T, dir string) (m storedMesh) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "stored.json"))
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	if err != nil || len(m.Content.Pages) == 0 {
		t.Fatalf("read stored.json: %d pages, %v", len(m.Content.Pages), err)
	}
	return m
}

// command runs the node's own binary beside the node, and returns what it prints.
func (n *node) command(args ...string) string {
	n.t.Helper()
	out, err := n.here(append([]string{n.executable()}, args...)...)
	if err != nil {
		n.t.Fatalf("%s: erwik %s: %v: %s", n.name, strings.Join(args, " "), err, out)
	}
	return out
}

// content reads all pages and files of a node.
func (n *node) content() (storedContent, error) {
	c := storedContent{Digest: n.mustStatus().Digest, Pages: map[string]storedPage{}, Files: map[string]string{}}
	var pages, files struct{ Items []struct{ Path string } }
	failure := errors.Join(n.get("pages", &pages), n.get("files", &files), n.get("network/bans", &c.Bans))
	for _, item := range pages.Items {
		var p storedPage
		failure = errors.Join(failure, n.get("pages/"+item.Path, &p), n.get("history/"+item.Path, &p.History))
		slices.SortFunc(p.History.Items, func(a, b storedRevision) int { return strings.Compare(a.Commit, b.Commit) })
		if len(p.Heads) > 0 { // not a starter page
			c.Pages[item.Path] = p
		}
	}
	for _, item := range files.Items {
		_, body, err := n.do("GET", "/-/files/"+item.Path, nil, nil)
		c.Files[item.Path], failure = fmt.Sprintf("%x", sha256.Sum256(body)), errors.Join(failure, err)
	}
	return c, failure
}

// wantStored checks that a node serves, finds and exports what was stored.
func (n *node) wantStored(want storedMesh) {
	t := n.t
	t.Helper()
	got, err := n.content()
	if err != nil || fmt.Sprint(got) != fmt.Sprint(want.Content) {
		t.Fatalf("%s: %v\n got %+v\nwant %+v", n.name, err, got, want.Content)
	}
	eventually(t, "search finds all pages", func() error {
		var found struct{ Total int }
		if err := n.get("search?q=heirloom", &found); err != nil || found.Total != len(want.Content.Pages) {
			return fmt.Errorf("%d of %d: %v", found.Total, len(want.Content.Pages), err)
		}
		return nil
	})
	var exported struct{ Pages, Files int }
	out := n.command("export", t.TempDir(), "--json")
	if err := json.Unmarshal([]byte(out[strings.Index(out, "{"):]), &exported); err != nil || exported.Pages != len(got.Pages) || exported.Files != len(got.Files) {
		t.Errorf("%s: export of %d pages: %v: %s", n.name, len(got.Pages), err, out)
	}
	if want.Main != "" {
		eventually(t, "the stored main", func() error {
			if tip, err := n.tip(); tip != want.Main {
				return fmt.Errorf("%s has %q, want %s: %v", n.name, tip, want.Main, err)
			}
			return nil
		})
	}
}

// checkStoredMesh opens a stored mesh with the binary under test, and goes on working with it.
func checkStoredMesh(t *testing.T, dir string) {
	w, want := storedNetwork(t), readStored(t, dir)
	e1, e2 := w.storedNode(dir, "e1"), w.storedNode(dir, "e2")
	e1.start().awaitReady().wantStored(want) // alone, so that no neighbor fills a gap
	if _, metrics, _ := e1.do("GET", "/-/metrics", nil, nil); !strings.Contains(string(metrics), `erwik_peer_up{peer="e2"} 0`) {
		t.Errorf("the missing neighbor has no metric: %q", lineWith(string(metrics), "erwik_peer_up"))
	}
	e2.start().awaitReady().wantStored(want)
	texts := map[string]string{}
	for _, n := range []*node{e1, e2} {
		n.awaitNodes(2) // neither the banned nor the forgotten one
		texts["After-"+n.name] = "new\n"
		n.mustPut("After-"+n.name, "new\n")
	}
	awaitEqual(t, e1, e2)
	sameMain(t, patience, texts, e1, e2)
	for _, n := range []*node{e1, e2} {
		eventually(t, "doctor is content", func() error {
			if out, err := n.here(erwik, "doctor"); err != nil || strings.Contains(out, "check the disk") {
				return errors.New(out)
			}
			return nil
		})
	}
	newcomer := w.storedNode(t.TempDir(), "e3").start("--join", w.ip("e1")+":8000", "--token", want.Token).awaitReady()
	awaitEqual(t, e1, e2, newcomer)
	texts["Plain"] = want.Content.Pages["Plain"].Text
	sameMain(t, patience, texts, newcomer, e1)
}

func TestStoredData(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"6f13a3f", "6f13a3f-opened-by-b2de6ee", "b2de6ee", "f1db717"} {
		t.Run(name, func(t *testing.T) { checkStoredMesh(t, unpackStored(t, name)) })
	}
}

func TestStoredBackup(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"b2de6ee", "f1db717"} {
		t.Run(name, func(t *testing.T) { checkStoredBackup(t, unpackStored(t, name)) })
	}
}

func checkStoredBackup(t *testing.T, dir string) {
	w := storedNetwork(t)
	e1 := w.storedNode(t.TempDir(), "e1")
	e1.command("restore", filepath.Join(dir, "e1.backup"), "--data", e1.dir)
	e1.start().awaitReady().wantStored(readStored(t, dir))
	e2 := w.storedNode(dir, "e2").start().awaitReady()
	e2.mustPut("After", "new\n")
	awaitEqual(t, e1, e2)
}

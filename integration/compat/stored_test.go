//go:build network || compat

package compat

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

var update = flag.Bool("update", false, "rewrite testdata/surface.txt, and add the samples that testdata/stored lacks")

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
func storedNetwork(t *testing.T) *harness.Network {
	return harness.NewNetwork(t, "e1", "e2", "e3", "e4")
}

// storedNode describes a node of a stored mesh. It has neither --join nor a secret.
func storedNode(w *harness.Network, dir, host string) *harness.Node {
	n := w.Node(host)
	n.Dir, n.Env = filepath.Join(dir, host), nil
	return n
}

// joinToken returns a token that stays valid in stored data.
func joinToken(n *harness.Node) string {
	var issued struct{ Token string }
	harness.NoError(n.T, json.Unmarshal([]byte(n.AsOperator("token", "--ttl", "876000h", "--json")), &issued))
	return issued.Token
}

// joinThrough starts a new node, and waits until it has joined through a member.
func joinThrough(w *harness.Network, sponsor, n *harness.Node) *harness.Node {
	return n.Start("--join", w.IP(sponsor.Name)+":8000", "--token", joinToken(sponsor)).AwaitReady()
}

func unpackStored(t *testing.T, name string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if out, err := exec.Command("tar", "-xzf", "../testdata/stored/"+name+".tar.gz", "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("unpack %s: %v: %s", name, err, out)
	}
	return dir
}

// readNotes reads a file in which a recorder has noted what its release showed.
func readNotes(t *testing.T, dir, name string, notes any) {
	t.Helper()
	text := harness.ContentOf(t, filepath.Join(dir, name))
	harness.NoError(t, json.Unmarshal(text, notes))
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

// content reads all pages and files of a node.
func content(n *harness.Node) (storedContent, error) {
	c := storedContent{Digest: n.MustStatus().Digest, Pages: map[string]storedPage{}, Files: map[string]string{}}
	var pages, files struct{ Items []struct{ Path string } }
	failure := errors.Join(n.Get("pages", &pages), n.Get("files", &files), n.Get("network/bans", &c.Bans))
	for _, item := range pages.Items {
		var p storedPage
		failure = errors.Join(failure, n.Get("pages/"+item.Path, &p), n.Get("history/"+item.Path, &p.History))
		slices.SortFunc(p.History.Items, func(a, b storedRevision) int { return strings.Compare(a.Commit, b.Commit) })
		if len(p.Heads) > 0 { // not a starter page
			c.Pages[item.Path] = p
		}
	}
	for _, item := range files.Items {
		_, body, err := n.Do("GET", "/-/files/"+item.Path, nil, nil)
		c.Files[item.Path], failure = fmt.Sprintf("%x", sha256.Sum256(body)), errors.Join(failure, err)
	}
	return c, failure
}

// awaitText waits until a response below the API has a text.
func awaitText(n *harness.Node, token, path, text string) {
	n.T.Helper()
	timing.Eventually(n.T, n.Name+" shows "+path, func() error { return harness.Holds(n.Exchange(token, "GET", path, ""), text) })
}

// wantStored checks that a node serves, finds and exports what was stored.
func wantStored(n *harness.Node, want storedMesh) {
	t := n.T
	t.Helper()
	got, err := content(n)
	if err != nil || fmt.Sprint(got) != fmt.Sprint(want.Content) {
		t.Fatalf("%s: %v\n got %+v\nwant %+v", n.Name, err, got, want.Content)
	}
	timing.Eventually(t, "search finds all pages", func() error {
		var found struct{ Total int }
		if err := n.Get("search?q=heirloom", &found); err != nil || found.Total != len(want.Content.Pages) {
			return fmt.Errorf("%d of %d: %v", found.Total, len(want.Content.Pages), err)
		}
		return nil
	})
	var exported struct{ Pages, Files int }
	out := n.Command("export", t.TempDir(), "--json", "--strict=false")
	result := json.NewDecoder(strings.NewReader(out[strings.Index(out, "{"):])) // between the lines of stderr
	if err := result.Decode(&exported); err != nil || exported.Pages != len(got.Pages) || exported.Files != len(got.Files) {
		t.Errorf("%s: export of %d pages: %v: %s", n.Name, len(got.Pages), err, out)
	}
	if want.Main != "" {
		timing.Eventually(t, "the stored main", func() error {
			if tip, err := n.Tip(); tip != want.Main {
				return fmt.Errorf("%s has %q, want %s: %v", n.Name, tip, want.Main, err)
			}
			return nil
		})
	}
}

// checkStoredMesh opens a stored mesh with the binary under test, and goes on working with it.
func checkStoredMesh(t *testing.T, dir string) {
	w, want := storedNetwork(t), readStored(t, dir)
	e1, e2 := storedNode(w, dir, "e1"), storedNode(w, dir, "e2")
	wantStored(e1.Start().AwaitReady(), want) // alone, so that no neighbor fills a gap
	if _, metrics, _ := e1.Do("GET", "/-/metrics", nil, nil); !strings.Contains(string(metrics), `erwik_peer_up{peer="e2"} 0`) {
		t.Errorf("the missing neighbor has no metric: %q", harness.LineWith(string(metrics), "erwik_peer_up"))
	}
	wantStored(e2.Start().AwaitReady(), want)
	texts := map[string]string{}
	for _, n := range []*harness.Node{e1, e2} {
		n.AwaitNodes(2) // neither the banned nor the forgotten one
		texts["After-"+n.Name] = "new\n"
		n.MustPut("After-"+n.Name, "new\n")
	}
	harness.AwaitEqual(t, e1, e2)
	harness.AwaitSameMain(t, timing.Patience, texts, e1, e2)
	for _, n := range []*harness.Node{e1, e2} {
		timing.Eventually(t, "doctor is content", func() error {
			if out, err := n.Exec(harness.Binary(), "doctor"); err != nil || strings.Contains(out, "check the disk") {
				return errors.New(out)
			}
			return nil
		})
	}
	newcomer := storedNode(w, t.TempDir(), "e3").Start("--join", w.IP("e1")+":8000", "--token", want.Token).AwaitReady()
	harness.AwaitEqual(t, e1, e2, newcomer)
	texts["Plain"] = want.Content.Pages["Plain"].Text
	harness.AwaitSameMain(t, timing.Patience, texts, newcomer, e1)
}

func checkStoredBackup(t *testing.T, dir string) {
	w := storedNetwork(t)
	e1 := storedNode(w, t.TempDir(), "e1")
	e1.Command("restore", filepath.Join(dir, "e1.backup"), "--data", e1.Dir)
	wantStored(e1.Start().AwaitReady(), readStored(t, dir))
	e2 := storedNode(w, dir, "e2").Start().AwaitReady()
	e2.MustPut("After", "new\n")
	harness.AwaitEqual(t, e1, e2)
}

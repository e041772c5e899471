package integration

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestThreeNodesFormAMesh: E3 names only E2 and knows E1.
func TestThreeNodesFormAMesh(t *testing.T) {
	t.Parallel()
	e1 := harness.NewNode(t, "e1").Start().AwaitReady()
	e2 := harness.NewNode(t, "e2", "--join", e1.Address).Start().AwaitReady()
	start := time.Now()
	e3 := harness.NewNode(t, "e3", "--join", e2.Address).Start().AwaitReady()
	for _, n := range []*harness.Node{e1, e2, e3} {
		n.AwaitNodes(3)
	}
	t.Logf("all three list all three %v after the start of the third", time.Since(start).Round(time.Millisecond))
	all := []*harness.Node{e1, e2, e3}
	for i, from := range all {
		arrivals := make([]<-chan harness.CommitEvent, 3)
		for j, to := range all {
			arrivals[j] = to.Watch()
		}
		s := from.MustPut(fmt.Sprint("From-", from.Name), fmt.Sprint("text ", i))
		for j, to := range all {
			select {
			case e := <-arrivals[j]:
				if e.Args.Checksum != s.Commit {
					t.Errorf("%s announces %s, saved was %s", to.Name, e.Args.Checksum, s.Commit)
				}
			case <-time.After(timing.Patience):
				t.Fatalf("%s does not announce the save on %s", to.Name, from.Name)
			}
			p, err := to.Page("From-" + from.Name)
			if err != nil || p.Text != fmt.Sprint("text ", i) {
				t.Errorf("%s after its event: %+v, %v", to.Name, p, err)
			}
		}
	}
	harness.AwaitEqual(t, all...)
	timing.Eventually(t, "the page says on 3 of 3 nodes", func() error {
		p, err := e1.Page("From-e1")
		if err == nil && (p.Nodes.Have != 3 || p.Nodes.Of != 3) {
			err = fmt.Errorf("%+v", p.Nodes)
		}
		return err
	})
}

// TestMemberComesBackByItself: after a restart no --join is needed.
func TestMemberComesBackByItself(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2", "e3")
	all[2].Stop()
	all[2].Args = nil
	all[0].MustPut("While-away", "x")
	all[2].Start().AwaitReady()
	harness.AwaitEqual(t, all...)
	for _, n := range all {
		n.AwaitNodes(3)
	}
}

// TestAwayForAThousandEdits: a node that comes back has everything soon after
// it is ready, without a new edit.
func TestAwayForAThousandEdits(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2", "e3")
	all[2].Kill()
	save(t, all[:2], 1000)
	harness.AwaitEqual(t, all[:2]...)
	all[2].Args = nil
	all[2].Start().AwaitReady()
	took := harness.AwaitEqual(t, all...)
	t.Logf("equal digests %v after ready", took.Round(time.Millisecond))
}

// save makes edits on the nodes in turn, eight at a time.
func save(t *testing.T, nodes []*harness.Node, count int) {
	t.Helper()
	var wg sync.WaitGroup
	for w := range 8 {
		wg.Go(func() {
			for i := w; i < count; i += 8 {
				n := nodes[i%len(nodes)]
				if _, _, err := n.Put(fmt.Sprintf("Page-%d", i%50), fmt.Sprintf("edit %d on %s\n", i, n.Name)); err != nil {
					t.Errorf("%s: %v", n.Name, err)
					return
				}
			}
		})
	}
	wg.Wait()
}

// TestTwoPopulatedWikisJoin: both end with the union.
func TestTwoPopulatedWikisJoin(t *testing.T) {
	t.Parallel()
	a := harness.Mesh(t, "a1", "a2")
	b := harness.Mesh(t, "b1", "b2")
	for i := range 30 {
		a[i%2].MustPut(fmt.Sprintf("A-%d", i), "of a")
		b[i%2].MustPut(fmt.Sprintf("B-%d", i), "of b")
	}
	a[0].MustPut("Both", "a's\n")
	b[0].MustPut("Both", "b's\n")
	harness.AwaitEqual(t, a...)
	harness.AwaitEqual(t, b...)
	b[1].Stop()
	b[1].Args = []string{"--join", a[0].Address}
	b[1].Start().AwaitReady()
	all := append(a, b...)
	for _, n := range all {
		n.AwaitNodes(4)
	}
	harness.AwaitEqual(t, all...)
	for _, n := range all {
		if s := n.MustStatus(); s.Pages != 61 {
			t.Errorf("%s has %d pages, want 61", n.Name, s.Pages)
		}
		if p, err := n.Page("Both"); err != nil || !p.Conflict || len(p.Heads) != 2 {
			t.Errorf("%s: the page that both had: %+v, %v", n.Name, p, err)
		}
	}
}

// TestImportThenJoin: a folder is imported on one node, an empty one joins and
// exports the same folder. With ERWIK_CORPUS the folder is tldr-pages.
func TestImportThenJoin(t *testing.T) {
	t.Parallel()
	folder := filepath.Join(t.TempDir(), "pages")
	if corpus := os.Getenv("ERWIK_CORPUS"); corpus != "" {
		if out, err := exec.Command("git", "clone", "-q", "-b", "main", filepath.Join(corpus, "tldr-pages.bundle"), folder).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		os.RemoveAll(filepath.Join(folder, ".git"))
	} else {
		writePages(t, folder, testsize.Pick(t, 200, 2000))
	}
	e1 := harness.NewNode(t, "e1").Start().AwaitReady()
	out, err := harness.Run("import", folder, "--node", "http://"+e1.Address, "--data", e1.Dir)
	if err != nil {
		t.Fatalf("import: %v: %s", err, out)
	}
	t.Log(out)
	before := e1.MustStatus()
	if out, err := harness.Run("import", folder, "--node", "http://"+e1.Address, "--data", e1.Dir); err != nil || e1.MustStatus().Digest != before.Digest {
		t.Errorf("a second import changes something: %v: %s", err, out)
	}
	start := time.Now()
	e2 := harness.NewNode(t, "e2", "--join", e1.Address).Start().AwaitReady()
	harness.AwaitEqual(t, e1, e2)
	t.Logf("first copy of %d pages: %v from process start", before.Pages, time.Since(start).Round(time.Millisecond))
	exported := filepath.Join(t.TempDir(), "exported")
	if out, err := harness.Run("export", exported, "--node", "http://"+e2.Address); err != nil {
		t.Fatalf("export: %v: %s", err, out)
	}
	if out, err := exec.Command("diff", "-r", "-x", "..md", "-x", "%2E.md", "-x", ".erwik.export", folder, exported).CombinedOutput(); err != nil {
		t.Errorf("the exported folder differs: %v: %s", err, out)
	}
}

// writePages makes a folder with odd names in it.
func writePages(t *testing.T, folder string, count int) {
	t.Helper()
	names := []string{"[[.md", "%.md", "~.md", "!.md", "jc.json.md", "dir/ä ö.md", "a/b/c/d.md"}
	for i := len(names); i < count; i++ {
		names = append(names, fmt.Sprintf("d%d/page-%d.md", i%11, i))
	}
	for i, name := range names {
		file := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, fmt.Appendf(nil, "# %s\n\nText %d, no line end", name, i), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

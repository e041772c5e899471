package integration

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/internal/lib/timing"
)

// folderRest waits until a node has compared all files of its folder.
func (n *node) folderRest() {
	n.t.Helper()
	eventually(n.t, "the folder of "+n.name+" is compared", func() error {
		var s struct {
			Folders []struct{ Waiting, Files int }
		}
		if err := n.get("status", &s); err != nil {
			return err
		}
		if len(s.Folders) != 1 || s.Folders[0].Waiting > 0 || s.Folders[0].Files == 0 {
			return fmt.Errorf("%+v", s.Folders)
		}
		return nil
	})
}

// addLine writes a line into a file, as an editor does that has just read it. Sometimes it
// replaces the one in the middle, which others change, too; saved holds what the node has
// taken in. It reports whether the file was there.
func addLine(t *testing.T, rng *rand.Rand, file, saved, line string) bool {
	t.Helper()
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(text) == 0 {
		return false
	}
	lines := strings.SplitAfter(string(text), "\n")
	if at := slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, "middle") }); at >= 0 && rng.IntN(3) == 0 && strings.Contains(saved, lines[at]) {
		lines[at] = "middle" + line + "\n"
	} else {
		lines = slices.Insert(lines, rng.IntN(len(lines)), line+"\n")
	}
	text = []byte(strings.Join(lines, ""))
	if err == nil && rng.IntN(2) == 0 {
		err = os.WriteFile(file, text, 0o666)
	} else if err == nil {
		next := filepath.Join(filepath.Dir(file), ".next")
		err = errors.Join(os.WriteFile(next, text, 0o666), os.Rename(next, file))
	}
	if err != nil {
		t.Fatal(err)
	}
	return true
}

// TestFoldersUnderFire edits files and pages on three nodes, while nodes are killed and links
// are cut. No line may be lost, and all folders are equal afterwards.
func TestFoldersUnderFire(t *testing.T) {
	const pages, cycles = 8, 200
	w := newNetwork(t, "e1", "e2", "e3")
	var all []*node
	var folders []string
	for i, host := range []string{"e1", "e2", "e3"} {
		folders = append(folders, t.TempDir())
		n := w.node(host, "--folder", folders[i])
		if i == 0 {
			for p := range pages {
				if err := os.WriteFile(filepath.Join(folders[0], fmt.Sprintf("p%d.md", p)), []byte("first\n\nmiddle\n\nlast\n"), 0o666); err != nil {
					t.Fatal(err)
				}
			}
		} else {
			n.args = append(n.args, "--join", w.ip("e1")+":8000")
		}
		all = append(all, n.start().awaitReady())
	}
	for _, n := range all {
		n.awaitNodes(3)
		n.folderRest()
	}
	seed, _ := strconv.ParseUint(os.Getenv("SEED"), 10, 64)
	rng := rand.New(rand.NewPCG(20, seed))
	written := map[string][]string{} // lines by page
	cut, kills, byFile, byPage := "", 0, 0, 0
	for cycle := range cycles {
		i := rng.IntN(3)
		page, line := fmt.Sprintf("p%d", rng.IntN(pages)), fmt.Sprintf("line%03d", cycle)
		p, err := all[i].page(page)
		if rng.IntN(4) > 0 {
			if addLine(t, rng, filepath.Join(folders[i], page+".md"), p.Text, line) {
				written[page] = append(written[page], line)
				byFile++
			}
		} else if err == nil {
			if _, _, err := all[i].put(page, p.Text+line+"\n", p.Heads...); err == nil {
				written[page] = append(written[page], line)
				byPage++
			}
		}
		switch rng.IntN(12) {
		case 0:
			all[i].kill()
			all[i].start("--listen", ":8000")
			kills++
		case 1:
			if cut != "" {
				w.heal("e1", cut)
				cut = ""
			} else {
				cut = all[1+rng.IntN(2)].name
				w.cut("e1", cut)
			}
		}
		timing.Pause(time.Duration(rng.IntN(60)) * time.Millisecond)
	}
	if cut != "" {
		w.heal("e1", cut)
	}
	for _, n := range all {
		n.awaitReady().folderRest()
	}
	awaitEqual(t, all...)
	conflicts := map[string]bool{}
	eventually(t, "all folders are equal, except for conflicts", func() error {
		clear(conflicts)
		for p := range pages {
			name := fmt.Sprintf("p%d", p)
			info, err := all[0].page(name)
			if err != nil {
				return err
			}
			if info.Conflict {
				conflicts[name] = true
				continue
			}
			for i, dir := range folders {
				if text, err := os.ReadFile(filepath.Join(dir, name+".md")); err != nil || string(text) != info.Text {
					return fmt.Errorf("%s on %s: %w; %d bytes, the page has %d", name, all[i].name, err, len(text), len(info.Text))
				}
			}
		}
		return nil
	})
	awaitEqual(t, all...)
	lines := 0
	for name, want := range written {
		history := all[0].allTexts(name)
		for _, line := range want {
			if lines++; !bytes.Contains(history, []byte(line)) {
				t.Errorf("%s has lost %q", name, line)
			}
		}
	}
	for i, dir := range folders {
		entries, err := os.ReadDir(dir)
		if err != nil || len(entries) != pages+1 {
			t.Errorf("%s has %d files, want %d and the marker: %v, %v", all[i].name, len(entries), pages, entries, err)
		}
		for _, e := range entries {
			if text, err := os.ReadFile(filepath.Join(dir, e.Name())); err != nil || bytes.Contains(text, []byte("<<<<")) {
				t.Errorf("%s: %v, %q", e.Name(), err, text)
			}
		}
	}
	t.Logf("%d lines by files, %d by pages, %d kills; in conflict: %v", byFile, byPage, kills, slices.Sorted(maps.Keys(conflicts)))
}

// allTexts returns the texts of all revisions of a page.
func (n *node) allTexts(page string) []byte {
	n.t.Helper()
	var all []byte
	for cursor := ""; ; {
		var list struct {
			Items []struct{ Commit, Kind string }
			Next  string
		}
		if err := n.get("history/"+page+"?limit=1000&cursor="+cursor, &list); err != nil {
			n.t.Fatal(err)
		}
		for _, r := range list.Items {
			if status, text, err := n.do("GET", "/"+page+".md?rev="+r.Commit, nil, nil); err == nil && status == 200 {
				all = append(all, text...)
			}
		}
		if cursor = list.Next; cursor == "" {
			return all
		}
	}
}

// TestFolderInBrowser: a file that is saved in an editor changes the page that a user reads,
// unless the reader has selected a part of it.
func TestFolderInBrowser(t *testing.T) {
	dir := t.TempDir()
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, "Hours.md"), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	write("Open from 9.\n")
	n := newNode(t, "e1", "--folder", dir).start().awaitReady()
	n.folderRest()
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.address + "/Hours"))
	b.await(`document.querySelector("article").innerText.includes("from 9")`)
	write("Open from 10.\n\n- [ ] change the sign\n")
	b.await(`document.querySelector("article").innerText.includes("from 10")`)
	b.await(`document.querySelector("article input[type=checkbox]:enabled")`)
	b.do(chromedp.Evaluate[chromedp.Void](`getSelection().selectAllChildren(document.querySelector("article p"))`))
	write("Open from 11.\n")
	b.await(`document.querySelector("[data-news]").innerText.includes("changed just now")`)
	if text := evaluate[string](b, `document.querySelector("article").innerText`); !strings.Contains(text, "from 10") {
		t.Errorf("the text changed under the reader: %q", text)
	}
}

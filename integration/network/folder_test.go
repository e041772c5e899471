//go:build network

package network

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

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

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
	t.Parallel()
	const pages, cycles = 8, 200
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	var all []*harness.Node
	var folders []string
	for i, host := range []string{"e1", "e2", "e3"} {
		folders = append(folders, t.TempDir())
		n := w.Node(host, "--folder", folders[i])
		if i == 0 {
			for p := range pages {
				if err := os.WriteFile(filepath.Join(folders[0], fmt.Sprintf("p%d.md", p)), []byte("first\n\nmiddle\n\nlast\n"), 0o666); err != nil {
					t.Fatal(err)
				}
			}
		} else {
			n.Args = append(n.Args, "--join", w.IP("e1")+":8000")
		}
		all = append(all, n.Start().AwaitReady())
	}
	for _, n := range all {
		n.AwaitNodes(3)
		n.FolderRest()
	}
	seed, _ := strconv.ParseUint(os.Getenv("SEED"), 10, 64)
	rng := rand.New(rand.NewPCG(20, seed))
	written := map[string][]string{} // lines by page
	cut, kills, byFile, byPage := "", 0, 0, 0
	for cycle := range cycles {
		i := rng.IntN(3)
		page, line := fmt.Sprintf("p%d", rng.IntN(pages)), fmt.Sprintf("line%03d", cycle)
		p, err := all[i].Page(page)
		if rng.IntN(4) > 0 {
			if addLine(t, rng, filepath.Join(folders[i], page+".md"), p.Text, line) {
				written[page] = append(written[page], line)
				byFile++
			}
		} else if err == nil {
			if _, _, err := all[i].Put(page, p.Text+line+"\n", p.Heads...); err == nil {
				written[page] = append(written[page], line)
				byPage++
			}
		}
		switch rng.IntN(12) {
		case 0:
			all[i].Kill()
			all[i].Start("--listen", ":8000")
			kills++
		case 1:
			if cut != "" {
				w.Heal("e1", cut)
				cut = ""
			} else {
				cut = all[1+rng.IntN(2)].Name
				w.Cut("e1", cut)
			}
		}
		timing.Pause(time.Duration(rng.IntN(60)) * time.Millisecond)
	}
	if cut != "" {
		w.Heal("e1", cut)
	}
	for _, n := range all {
		n.AwaitReady().FolderRest()
	}
	harness.AwaitEqual(t, all...)
	conflicts := map[string]bool{}
	timing.Eventually(t, "all folders are equal, except for conflicts", func() error {
		clear(conflicts)
		for p := range pages {
			name := fmt.Sprintf("p%d", p)
			info, err := all[0].Page(name)
			if err != nil {
				return err
			}
			if info.Conflict {
				conflicts[name] = true
				continue
			}
			for i, dir := range folders {
				if text, err := os.ReadFile(filepath.Join(dir, name+".md")); err != nil || string(text) != info.Text {
					return fmt.Errorf("%s on %s: %w; %d bytes, the page has %d", name, all[i].Name, err, len(text), len(info.Text))
				}
			}
		}
		return nil
	})
	harness.AwaitEqual(t, all...)
	lines := 0
	for name, want := range written {
		history := allTexts(all[0], name)
		for _, line := range want {
			if lines++; !bytes.Contains(history, []byte(line)) {
				t.Errorf("%s has lost %q", name, line)
			}
		}
	}
	for i, dir := range folders {
		entries, err := os.ReadDir(dir)
		if err != nil || len(entries) != pages+1 {
			t.Errorf("%s has %d files, want %d and the marker: %v, %v", all[i].Name, len(entries), pages, entries, err)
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
func allTexts(n *harness.Node, page string) []byte {
	n.T.Helper()
	var all []byte
	for cursor := ""; ; {
		var list struct {
			Items []struct{ Commit, Kind string }
			Next  string
		}
		if err := n.Get("history/"+page+"?limit=1000&cursor="+cursor, &list); err != nil {
			n.T.Fatal(err)
		}
		for _, r := range list.Items {
			if status, text, err := n.Do("GET", "/"+page+".md?rev="+r.Commit, nil, nil); err == nil && status == 200 {
				all = append(all, text...)
			}
		}
		if cursor = list.Next; cursor == "" {
			return all
		}
	}
}

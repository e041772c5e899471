package integration

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// renamedTree is a folder whose pages share few names and texts, and its next name.
type renamedTree struct {
	from, to string
	texts    map[string]string // by the name below the folder
}

func randomTree(seed int) renamedTree {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	pick := func(all ...string) string { return all[random.IntN(len(all))] }
	tree := renamedTree{fmt.Sprint("Sites", seed), fmt.Sprint(pick("Plants", "Old/Works", "工厂"), seed), map[string]string{}}
	for range 8 {
		name := pick("/", "/East/", "/West/", "/East/Hall/") + pick("North", "Far North", "南")
		tree.texts[name] = pick("Nothing has been entered yet.\n", "Nothing has been checked yet.\n")
	}
	return tree
}

func (r renamedTree) write(t *testing.T, dir string) {
	for name, text := range r.texts {
		file := filepath.Join(dir, r.from, name+".md")
		harness.NoError(t, os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, []byte(text), 0o666))
	}
}

func (r renamedTree) move(t *testing.T, dir string) {
	to := filepath.Join(dir, r.to)
	harness.NoError(t, os.MkdirAll(filepath.Dir(to), 0o777), os.Rename(filepath.Join(dir, r.from), to))
}

func (r renamedTree) await(n *harness.Node, folder string) {
	for name, text := range r.texts {
		n.AwaitResponse("/"+folder+name+".md", text)
	}
}

// TestEveryWayRenamesAlike: each page of a renamed folder keeps its own history, although others have its text.
func TestEveryWayRenamesAlike(t *testing.T) {
	t.Parallel()
	commit := func(t *testing.T, dir string) {
		harness.Git(t, dir, "add", "-A")
		harness.Git(t, dir, "commit", "-m", "change")
	}
	ways := map[string]func(t *testing.T, n *harness.Node, dir string, tree renamedTree){
		"api": func(t *testing.T, n *harness.Node, _ string, tree renamedTree) {
			for name, text := range tree.texts {
				n.MustPut(tree.from+name, text)
			}
			n.Command("page", "mv", tree.from+"/", tree.to+"/", "--node", "http://"+n.Address)
		},
		"git": func(t *testing.T, n *harness.Node, dir string, tree renamedTree) {
			harness.Git(t, dir, "init", "-b", "main")
			for _, change := range []func(*testing.T, string){tree.write, tree.move} {
				change(t, dir)
				commit(t, dir)
				harness.Git(t, dir, "push", n.GitURL(), "main")
			}
		},
		"folder": func(t *testing.T, n *harness.Node, dir string, tree renamedTree) {
			tree.write(t, dir)
			tree.await(n, tree.from)
			n.FolderRest()
			tree.move(t, dir)
		},
		"import": func(t *testing.T, n *harness.Node, _ string, tree renamedTree) {
			dir := t.TempDir()
			harness.Git(t, dir, "init", "-b", "main")
			tree.write(t, dir)
			commit(t, dir)
			tree.move(t, dir)
			commit(t, dir)
			n.MustOperate("import", dir)
		},
	}
	for way, rename := range ways {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			var flags []string
			if way == "folder" {
				flags = []string{"--folder", dir}
			}
			n := harness.NewNode(t, "elm", flags...).Start().AwaitReady()
			for seed := range testsize.Pick(t, 3, 20) {
				tree := randomTree(seed)
				rename(t, n, dir, tree)
				tree.await(n, tree.to)
				for _, name := range slices.Sorted(maps.Keys(tree.texts)) {
					want := map[string]bool{tree.from + name: true, tree.to + name: true}
					if got := namesInHistory(n, tree.to+name); !maps.Equal(got, want) {
						t.Errorf("seed %d: got the lineage %v, want %v", seed, got, want)
					}
				}
			}
		})
	}
}

// namesInHistory returns the names that a page has had.
func namesInHistory(n *harness.Node, page string) map[string]bool {
	names := map[string]bool{}
	var history api.List[struct{ Path string }]
	timing.Eventually(n.T, "the history of "+page, func() error { return n.Get("history/"+page+"?follow=1", &history) })
	for _, revision := range history.Items {
		names[revision.Path] = true
	}
	return names
}

package automerge_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// node is a store with its pages. Its key and clock are fixed, because the order of hashes decides on merges.
type node struct {
	*storage.Store
	t     *testing.T
	id    int
	pages *page.Service
	// mergesOtherwise makes it stand for another release, whose merges order the ends of lists in their own way.
	mergesOtherwise bool
	// carriesFor are the other nodes whose edits it carries after a rename. No real node does that.
	carriesFor []*node
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newMesh returns nodes that all have the page P with the given text.
func newMesh(t *testing.T, size int, text string) (nodes []*node) {
	clock := func() time.Time { return time.Unix(1, 0) }
	for id := range size {
		name := fmt.Sprint("e", id)
		keys := rand.NewChaCha8(sha256.Sum256([]byte(name)))
		store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: name, Host: "test", Clock: clock, Random: keys})
		check(t, err)
		t.Cleanup(func() { check(t, store.Close()) })
		n := &node{Store: store, t: t, id: id}
		n.pages = page.NewService(page.Config{Store: n, Clock: clock})
		nodes = append(nodes, n)
	}
	for _, n := range nodes[1:] {
		check(t, nodes[0].Admit(t.Context(), n.Node(), n.Name()))
		check(t, n.Admit(t.Context(), nodes[0].Node(), nodes[0].Name()))
	}
	nodes[0].write("P", text)
	exchange(nodes...)
	return nodes
}

// Save implements [page.Store].
func (n *node) Save(ctx context.Context, drafts ...storage.Draft) ([]*storage.Commit, error) {
	d := &drafts[0]
	hasSameText := func(h storage.Hash) bool {
		text, err := n.Content(h)
		return err == nil && string(text) == string(d.Content)
	}
	if n.mergesOtherwise && d.CommitterEmail == api.MergerAddress && !slices.ContainsFunc(d.Parents, hasSameText) {
		d.Content = []byte(n.reorder(string(d.Content)))
	}
	return n.Store.Save(ctx, drafts...)
}

func (n *node) reorder(text string) string {
	lines := strings.Split(text, "\n")
	for end := 0; end < len(lines); end++ {
		start := end
		for strings.HasPrefix(lines[end], "- ") {
			end++
		}
		last := lines[max(start, end-3):end]
		slices.Sort(last)
		if n.id%2 == 1 {
			slices.Reverse(last)
		}
	}
	return strings.Join(lines, "\n")
}

// exchange gives all nodes the same commits.
func exchange(nodes ...*node) {
	for _, from := range nodes {
		for _, to := range nodes {
			from.give(to)
		}
	}
}

func (n *node) give(to *node) {
	var spans []storage.Span
	for log, sequence := range n.Vector() {
		if at := to.Position(log).Sequence; at < sequence {
			spans = append(spans, storage.Span{Log: log, After: at})
		}
	}
	var records []storage.Record
	check(n.t, n.Range(spans, func(r storage.Record) bool {
		r.Content = slices.Clone(r.Content)
		records = append(records, r)
		return true
	}))
	if len(records) > 0 {
		got, err := to.Receive(n.t.Context(), records)
		check(n.t, err)
		check(n.t, got.First)
	}
}

func (n *node) read(name page.Name) *page.Page {
	p, err := n.pages.Page(n.t.Context(), name)
	check(n.t, err)
	return p
}

func (n *node) writer() string { return []string{"Ann", "Bob", "Cem", "Dev", "Eli"}[n.id] }

func (n *node) write(name page.Name, text string) storage.Hash {
	saved, err := n.pages.Save(n.t.Context(), page.Edit{Name: name, Text: []byte(text), Base: n.read(name).Heads, Author: n.writer(), EndsConflict: true})
	check(n.t, err)
	return saved.Commit.Hash
}

func (n *node) delete() {
	_, err := n.pages.Save(n.t.Context(), page.Edit{Name: "P", Delete: true, Mode: page.OnTop, Author: n.writer()})
	check(n.t, err)
}

// rename gives P the name Q.
func (n *node) rename() {
	p := n.read("P")
	step := page.MoveStep(p, n.read("Q"), p.Text)
	_, err := n.pages.Move(n.t.Context(), editkind.Move, n.writer(), "moved", []page.Step{step}, nil)
	check(n.t, err)
}

// reconcile does what a running node does with P and Q, and returns how many commits that took.
func (n *node) reconcile() (commits int) {
	before := n.LastArrival()
	for _, name := range []page.Name{"P", "Q"} {
		for _, writer := range append([]*node{n}, n.carriesFor...) {
			check(n.t, n.pages.CarryEdits(n.t.Context(), name, writer.Node()))
		}
		_, err := n.pages.MergeHeads(n.t.Context(), name)
		check(n.t, err)
	}
	return int(n.LastArrival() - before)
}

// want checks that readers get a text without any question. An empty text stands for no page.
func (n *node) want(name page.Name, text string) {
	n.t.Helper()
	if p := n.read(name); string(p.Text) != text || p.Live != (text != "") || p.Conflict || len(p.Warnings) > 0 {
		n.t.Errorf("%s at %s has %q, want %q; conflict: %v, warnings: %q", name, n.Name(), p.Text, text, p.Conflict, p.Warnings)
	}
}

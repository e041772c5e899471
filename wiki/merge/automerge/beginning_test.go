package automerge_test

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/proposal"
)

const template = "## Notes\n\n## Tasks\n"

var (
	withNote = strings.Replace(template, "Notes\n", "Notes\n\nThe pump was mended.\n", 1)
	withTask = template + "\n- [ ] order paint\n"
	withBoth = withNote + "\n- [ ] order paint\n"
)

func (n *node) proposalFor(name page.Name) string {
	text, err := proposal.For(n.t.Context(), n.Store, n.read(name))
	check(n.t, err)
	return text
}

// wantApart checks that Q stays in conflict, and has no proposal.
func (n *node) wantApart() {
	n.t.Helper()
	n.reconcile()
	if p, text := n.read("Q"), n.proposalFor("Q"); !p.Conflict || text != "" {
		n.t.Errorf("Q has %q, conflict %v and the proposal %q; want a conflict without one", p.Text, p.Conflict, text)
	}
}

func TestEqualBeginningsAreABase(t *testing.T) {
	for name, begin := range map[string]func(*node){
		"one template": func(n *node) { n.write("Q", template) },
		"one rename":   (*node).rename,
	} {
		t.Run(name, func(t *testing.T) {
			nodes := newMesh(t, 3, template)
			for _, n := range nodes {
				begin(n)
			}
			a, b := nodes[0], nodes[1]
			a.write("Q", withNote)
			b.write("Q", withTask)
			exchange(a, b)
			if !a.read("Q").Conflict || a.proposalFor("Q") != withBoth {
				t.Errorf("want a conflict by the rules, with a proposal; got the proposal %q", a.proposalFor("Q"))
			}
			a.wantCommits(1)
			b.wantCommits(1)
			b.write("Q", withBoth+"- [ ] call Eli\n")
			exchange(nodes...) // the third has only begun
			a.wantCommits(1)
			a.wantCommits(0)
			a.want("Q", withBoth+"- [ ] call Eli\n")
		})
	}
}

func TestEqualBeginningsAfterADeletion(t *testing.T) {
	nodes := newMesh(t, 2, "Yesterday.\n")
	nodes[0].delete()
	exchange(nodes...)
	for i, text := range []string{withNote, withTask} {
		nodes[i].write("P", template)
		nodes[i].write("P", text)
	}
	exchange(nodes...)
	nodes[0].wantCommits(1)
	nodes[0].want("P", withBoth)
}

func TestBeginningsThatAreNoBase(t *testing.T) {
	for name, c := range map[string]struct {
		first, second string
		erases        bool
	}{
		"unequal": {first: template, second: template + "\nMore.\n"},
		"blank":   {first: "\n", second: "\n"},
		"erased":  {first: template, second: template, erases: true},
	} {
		t.Run(name, func(t *testing.T) {
			nodes := newMesh(t, 2, "Another page.\n")
			first, second := nodes[0].write("Q", c.first), nodes[1].write("Q", c.second)
			nodes[0].write("Q", withNote)
			nodes[1].write("Q", withTask)
			exchange(nodes...)
			if c.erases {
				nodes[0].Hide(map[storage.Hash]storage.Erasure{first: {By: "Root"}, second: {By: "Root"}})
			}
			nodes[0].wantApart()
		})
	}
}

// TestCarriedVersionStaysApart: the edit that clashes at the new name has just the text with which that began.
func TestCarriedVersionStaysApart(t *testing.T) {
	for _, kind := range []editkind.Kind{editkind.Edit, editkind.Revert, editkind.Move} {
		nodes := newMesh(t, 2, "We meet on Monday.\n")
		a, b := nodes[0], nodes[1]
		a.write("P", "We meet on Friday.\n")
		a.rename()
		a.write("Q", "We meet on Sunday.\n")
		late := page.Edit{Name: "P", Text: []byte("We meet on Friday.\n"), Mode: page.OnTop, Kind: kind}
		_, err := b.pages.Save(t.Context(), late)
		check(t, err)
		exchange(a, b)
		b.wantApart()
	}
}

// TestEqualHistories: a line that both sides have got stays out if one removes it.
func TestEqualHistories(t *testing.T) {
	nodes := newMesh(t, 2, "Another page.\n")
	for _, n := range nodes {
		n.write("Q", template)
		n.write("Q", withNote)
	}
	nodes[0].write("Q", template)
	nodes[1].write("Q", withBoth)
	exchange(nodes...)
	nodes[0].wantCommits(1)
	nodes[0].want("Q", withTask)
}

// TestVersionBesideAPageStaysApart: it has no base, and returns to the first text, as a folder's stale file may.
func TestVersionBesideAPageStaysApart(t *testing.T) {
	n := newMesh(t, 1, "Another page.\n")[0]
	n.write("Q", template)
	n.write("Q", withNote)
	_, err := n.pages.Save(t.Context(), page.Edit{Name: "Q", Text: []byte(template), Mode: page.Beside})
	check(t, err)
	n.wantApart()
}

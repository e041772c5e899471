package automerge_test

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// edits are a base, two edits of it, and their right merge.
type edits struct{ base, a, b, merged string }

var (
	// The merge rules have a conflict for the first, and put the decision below the wrong heading in the second.
	shifts  = edits{"| Thu |  |  |  |\n", "| Thu | Eli |  |  |\n", "| Thu |  | Fay |  |\n", "| Thu | Eli | Fay |  |\n"}
	minutes = edits{"# Budget\n\nMore.\n", "# Budget\n\nMore.\n\nApproved.\n", "# Budget\n\nMore.\n\n# Car\n", "# Budget\n\nMore.\n\nApproved.\n\n# Car\n"}
)

// meet returns two nodes that have made one edit each, and have both as heads.
func (e edits) meet(t *testing.T) (a, b *node) {
	nodes := newMesh(t, 2, e.base)
	nodes[0].write("P", e.a)
	nodes[1].write("P", e.b)
	exchange(nodes...)
	return nodes[0], nodes[1]
}

func (n *node) wantCommits(want int) {
	n.t.Helper()
	if got := n.reconcile(); got != want {
		n.t.Errorf("%s made %d commits, want %d; P has %q", n.Name(), got, want, n.read("P").Text)
	}
}

func TestTwoNodesMergeTheSameHeads(t *testing.T) {
	for _, e := range []edits{shifts, minutes} {
		a, b := e.meet(t)
		a.wantCommits(1)
		b.wantCommits(1)
		exchange(a, b)
		a.wantCommits(0)
		a.want("P", e.merged)
		if got, want := a.read("P").Latest.Author, "Ann, Bob"; got.Name != want || got.Email != "" {
			t.Errorf("the author is %+v, want %q without a user", got, want)
		}
	}
}

func TestHeadsThatGetNoCommit(t *testing.T) {
	const sentence = "\nThe hall is closed for the whole of April"
	for name, e := range map[string]edits{
		"right by the rules": {base: "a\n\nb\n", a: "A\n\nb\n", b: "a\n\nB\n"},
		"a clash":            {base: "at 1\n", a: "at 2\n", b: "at 3\n"},
		"a doubt":            {base: "| Ann | 1 | no |\n", a: "| Bob | 1 | no |\n", b: "| Ann | 1 | yes |\n"},
		"a repeat":           {base: shifts.base, a: shifts.a + sentence + ".\n", b: shifts.b + sentence + " too.\n"},
		"a double footnote":  {base: minutes.base, a: minutes.a + "\n[^1]: x\n", b: minutes.b + "\n[^1]: y\n"},
	} {
		t.Run(name, func(t *testing.T) {
			a, _ := e.meet(t)
			a.wantCommits(0)
		})
	}
}

func TestEditAndDeletionStayAConflict(t *testing.T) {
	nodes := newMesh(t, 2, shifts.base)
	nodes[0].delete()
	nodes[1].write("P", shifts.b)
	exchange(nodes...)
	nodes[0].wantCommits(0)
}

func TestDeletionBeatsAnEcho(t *testing.T) {
	a, b := shifts.meet(t)
	a.wantCommits(1)
	b.wantCommits(1)
	a.write("P", shifts.merged+"\nLast words.\n")
	a.delete()
	exchange(a, b)
	b.wantCommits(1)
	b.want("P", "")
	_, err := b.pages.Restore(t.Context(), page.Edit{Name: "P"})
	check(t, err)
	b.want("P", shifts.merged+"\nLast words.\n")
}

func TestEchoOfARenamedPage(t *testing.T) {
	for _, successor := range []string{"", "Another page.\n"} {
		a, b := minutes.meet(t)
		a.wantCommits(1)
		b.wantCommits(1)
		a.rename()
		if successor != "" {
			a.write("P", successor)
		}
		exchange(a, b)
		b.wantCommits(1)
		b.want("P", successor)
		b.want("Q", minutes.merged)
		if got := b.pages.RenamedTo("P"); successor == "" && got != "Q" {
			t.Errorf("P leads to %q, want Q", got)
		}
	}
}

func TestMergeFollowsARenameAsItsWriters(t *testing.T) {
	nodes := newMesh(t, 3, shifts.base)
	a, b, renamer := nodes[0], nodes[1], nodes[2]
	isWriter := func(edit *storage.Commit, _ string) bool {
		return edit.Author.Name == "Ann" || edit.Author.Name == "Bob"
	}
	a.pages = page.NewService(page.Config{Store: a, MayCarry: isWriter})
	a.write("P", shifts.a)
	b.write("P", shifts.b)
	exchange(a, b)
	a.wantCommits(1)
	renamer.rename()
	exchange(nodes...)
	a.reconcile()
	a.want("P", "")
	a.want("Q", shifts.merged)
	if got := a.read("Q").Latest; got.Committer.Email != string(editkind.Edit) || got.Author.Name != "Ann, Bob" {
		t.Errorf("the copy by %q has the mark %q, want an edit by both", got.Author.Name, got.Committer.Email)
	}
}

func TestChoiceOfAPersonBeatsAnEcho(t *testing.T) {
	a, b := shifts.meet(t)
	a.wantCommits(1)
	b.write("P", shifts.b)
	exchange(a, b)
	a.reconcile()
	a.want("P", shifts.b)
}

func TestEditOfTheWrongTextKeepsItsWarning(t *testing.T) {
	a, b := minutes.meet(t)
	a.wantCommits(1)
	b.write("P", "Minutes\n\n"+string(b.read("P").Text))
	exchange(a, b)
	a.wantCommits(0)
	if p := a.read("P"); !strings.HasSuffix(string(p.Text), minutes.merged) || len(p.Warnings) == 0 {
		t.Errorf("got %q with the warnings %q, want the right text and a warning", p.Text, p.Warnings)
	}
}

func TestNoMergeAcrossAnErasure(t *testing.T) {
	nodes := newMesh(t, 2, shifts.base)
	secret := nodes[0].write("P", shifts.a+"\nhunter2\n")
	nodes[0].write("P", shifts.a)
	nodes[1].write("P", shifts.b)
	exchange(nodes...)
	nodes[0].Hide(map[storage.Hash]storage.Erasure{secret: {By: "Root"}})
	nodes[0].wantCommits(0)
	nodes[0].Hide(nil)
	nodes[0].wantCommits(1)
}

func TestEqualStepsAtTwoPlacesStay(t *testing.T) {
	e := edits{
		base: shifts.base + "\n- Kernel\n- Driver\n",
		a:    shifts.a + "\n- Kernel\n- Reboot\n- Driver\n",
		b:    shifts.b + "\n- Kernel\n- Driver\n- Reboot\n",
	}
	a, _ := e.meet(t)
	a.wantCommits(1)
	a.want("P", shifts.merged+"\n- Kernel\n- Reboot\n- Driver\n- Reboot\n")
}

package editkind_test

import (
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// commit returns a commit with a summary and a committer's address.
func commit(summary, address string) *storage.Commit {
	return &storage.Commit{Kind: storage.KindPage, Message: summary + "\n", Committer: storage.Ident{Email: address}}
}

// TestMarksAreStable: marks are stored, so they are spelled out here.
func TestMarksAreStable(t *testing.T) {
	for address, want := range map[string]editkind.Kind{
		"edit@erwik.invalid":         editkind.Edit,
		"move@erwik.invalid":         editkind.Move,
		"named-move@erwik.invalid":   editkind.Move,
		"revert@erwik.invalid":       editkind.Revert,
		"takeback@erwik.invalid":     editkind.Takeback,
		"carry@erwik.invalid":        editkind.Carry,
		"import@erwik.invalid":       editkind.Import,
		"ann+id@users.erwik.invalid": editkind.Import,
	} {
		for _, summary := range []string{"", "restored", "moved from A to B"} {
			if got := editkind.Of(commit(summary, address)); got != want {
				t.Errorf("%s with %q is %s, want %s", address, summary, got, want)
			}
		}
	}
}

// TestCommitsOfOtherReleases: an older one sets no mark, and a later one may set an unknown mark.
func TestCommitsOfOtherReleases(t *testing.T) {
	for summary, want := range map[string]editkind.Kind{
		"":                   editkind.Edit,
		"moved the lunch":    editkind.Edit,
		"moved from A to B":  editkind.Move,
		"restored":           editkind.Revert,
		"restored the table": editkind.Edit,
		"restored ann's version of 2 May 2026, 10:00 UTC":   editkind.Revert,
		"undid ann's change of 2 May 2026, 10:00 UTC":       editkind.Revert,
		"undid the edits of bot since 2026-05-02T10:00:00Z": editkind.Takeback,
		"carried an edit to B":                              editkind.Carry,
		"merged an import with later edits":                 editkind.Import,
	} {
		for _, address := range []string{"e1@localhost", "unheard-of@erwik.invalid"} {
			if got := editkind.Of(commit(summary, address)); got != want {
				t.Errorf("%q by %s is %s, want %s", summary, address, got, want)
			}
		}
	}
	renamed := commit("tidied up", "e1@localhost")
	renamed.From = &storage.Source{Path: "A.md"}
	if got := editkind.Of(renamed); got != editkind.Move {
		t.Errorf("a commit with a former path is %s", got)
	}
}

func TestPushedSummaryTakesNothingBack(t *testing.T) {
	since := time.Date(2026, 5, 2, 10, 0, 0, 0, time.UTC)
	c := commit(editkind.TakebackSummary("Bot", since), "e1@localhost")
	got, found := editkind.TakenBackSince(c, "bot")
	if !found || !got.Equal(since) {
		t.Fatalf("an older release's undo goes back to %v, %t", got, found)
	}

	c.Import = strings.Repeat("a", 40)
	var carried storage.Draft
	editkind.MarkCopy(&carried, c)
	for _, c := range []*storage.Commit{c, commit(c.Message, carried.CommitterEmail)} {
		if _, found := editkind.TakenBackSince(c, "bot"); found {
			t.Errorf("%+v counts as an undo", c)
		}
	}
}

func TestNamesInSummaries(t *testing.T) {
	const move, carry = "moved from Up to date to HR/Plan", "carried an edit to HR/Plan"
	canRead := func(name string) bool { return !strings.HasPrefix(name, "HR/") }
	for _, c := range []struct{ what, summary, address, redacted, movedTo string }{
		{"a rename", move, "named-move@erwik.invalid", "moved", "HR/Plan"},
		{"a rename with a typed summary", move, string(editkind.Move), "moved", ""},
		{"an older release's rename", move, "e1@localhost", "moved", "HR/Plan"},
		{"a pushed rename", move, "ann+id@users.erwik.invalid", "moved", "HR/Plan"},
		{"an edit", move, string(editkind.Edit), move, ""},
		{"a carry", carry, string(editkind.Carry), "carried an edit", ""},
		{"an older release's carry", carry, "e1@localhost", "carried an edit", ""},
		{"an edit that reads like a carry", carry, string(editkind.Edit), carry, ""},
	} {
		made := commit(c.summary, c.address)
		if got := strings.TrimSpace(editkind.Redacted(made, canRead)); got != c.redacted {
			t.Errorf("%s is shown as %q, want %q", c.what, got, c.redacted)
		}
		if got, _ := editkind.MovedTo(made, "Up to date"); got != c.movedTo {
			t.Errorf("%s leads to %q, want %q", c.what, got, c.movedTo)
		}
	}
}

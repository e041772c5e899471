package lineage

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
)

func (h *history) wantLeftBehind(what string, c *storage.Commit, want bool) {
	h.t.Helper()
	got, err := h.IsLeftBehind(c, func(path string) bool { return strings.HasPrefix(path, "HR/") })
	if err != nil || got != want {
		h.t.Errorf("%s is left behind: got %v, %v, want %v", what, got, err, want)
	}
}

func TestOneHiddenNameHidesOldRevisions(t *testing.T) {
	h := newHistory(t)
	created := h.edit("Plan")
	open := h.rename(created, "Open")
	h.wantLeftBehind("a revision of an open page", created, false)

	closed := h.rename(created, "HR/Plan")
	late := h.edit("Plan", created)
	h.wantLeftBehind("a revision before concurrent renames", created, true)
	h.wantLeftBehind("a late edit", late, false)

	h.edit("Plan", open.Deletion, closed.Deletion, late)
	h.wantLeftBehind("a late edit that is no longer a head", late, true)
	h.wantLeftBehind("the deletion of a rename", closed.Deletion, false)
}

func TestRecentRevisionNeedsNoTable(t *testing.T) {
	h := newHistory(t)
	created := h.edit("Plan")
	h.edit("Plan", created)
	h.wantLeftBehind("a revision of a page that never moved", created, false)
	if _, found := h.tables.Get(created.Path); found {
		t.Error("got a table of the whole history, want only a look back")
	}
}

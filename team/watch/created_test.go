package watch

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record/recordtest"
	"github.com/erwik/erwik/storage"
)

func TestCreatedPagesHaveTheirOwnLimit(t *testing.T) {
	l, ann := openLists(t, recordtest.New(t, 1).Stores[0], &testWiki{}), user("ann")
	for i := range maxCreated + 1 {
		must(t, l.WatchCreated(t.Context(), ann, fmt.Sprint("P", i), storage.Hash{1}))
	}
	must(t, l.Set(t.Context(), ann, "Chosen", true))
	if names := l.box(ann).Items; len(names) != maxCreated+1 || slices.Contains(names, "P0") {
		t.Errorf("ann watches %d pages, beginning with %q", len(names), names[:3])
	}
	mail, err := l.Distribute([]api.Activity{{Kind: api.PageChanged, Page: "P1", Time: time.Now()}})
	if err != nil || len(mail["ann"]) != 1 {
		t.Errorf("a change goes to %v, %v", mail, err)
	}
}

func TestChangesDisplaceNoMentionOrReply(t *testing.T) {
	l, wiki, _ := watchingAll(t)
	mention := wiki.happen(api.Activity{Kind: api.CommentAdded, Page: "A", User: "bob", Mentioned: []string{"ann"}})
	reply := wiki.happen(api.Activity{Kind: api.CommentAdded, Page: "A", User: "bob", Answered: []string{"ann"}})
	for i := range inboxLength {
		wiki.change(fmt.Sprint("P", i))
	}
	for _, want := range []int{inboxLength + 2, inboxLength} {
		unread, err := l.Unread(user("ann"))
		if err != nil || len(unread) != want {
			t.Fatalf("unread: %v, %v; want %d", unread, err, want)
		}
		if box := l.box(user("ann")); len(box.Entries) != want || box.Unread != want || !box.IsFull {
			t.Errorf("the inbox has %d items, counts %d, and is full: %v; want %d and true", len(box.Entries), box.Unread, box.IsFull, want)
		}
		l.mark(mention, reply)
	}
}

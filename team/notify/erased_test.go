package notify

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

func TestNothingErasedIsSentOrKept(t *testing.T) {
	for _, forgets := range []bool{false, true} {
		inRunningWorld(t, func(t *testing.T, w *world) {
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			edits, err := w.store.Save(t.Context(), storage.Draft{Kind: storage.KindPage, Path: "A.md", Author: storage.Ident{Name: "bob"}})
			must(err)
			comments := record.Open[string](w.store, "comment")
			defer comments.Close()
			must(comments.Put(t.Context(), "c1", "hunter2"))
			versions, err := w.store.Revisions(format.RecordPath("comment", "c1"))
			must(err)

			w.addHook("http://all", "")
			w.locked(func() { w.down = "all" })
			w.sender.Add(api.Activity{Kind: api.PageChanged, ID: edits[0].Hash.String(), Page: "hunter2", Time: time.Now()})
			w.sender.Add(api.Activity{Kind: api.CommentAdded, ID: "c1", Page: "A", Text: "hunter2", Time: time.Now()})
			w.edit("B")
			pass(time.Minute)
			w.store.Hide(map[storage.Hash]storage.Erasure{edits[0].Hash: {}, versions[0].Hash: {}})
			if forgets {
				must(w.sender.Forget(t.Context()))
			}
			states, err := w.store.ReadState(queueState)
			must(err)
			if stored := fmt.Sprintf("%s", states); strings.Contains(stored, "hunter2") == forgets {
				t.Errorf("forgets %v, and keeps %s", forgets, stored)
			}
			w.locked(func() { w.down, w.posts = "", nil })
			pass(5 * time.Minute)
			w.wantPosts("all", "B")
		})
	}
}

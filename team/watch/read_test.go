package watch

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// arrive adds a change that has an arrival, as those of a real wiki do.
func (w *testWiki) arrive(page string) api.InboxItem {
	w.happen(api.Activity{Kind: api.PageChanged, Page: page, User: "bob", Arrival: uint64(len(w.activities) + 1)})
	return api.InboxItem{Activity: w.activities[len(w.activities)-1]}
}

func (w *testWiki) mentionIn(change api.InboxItem) api.InboxItem {
	change.Kind, change.Mentioned, change.Arrival = api.PageMentioned, []string{"ann"}, uint64(len(w.activities)+1)
	w.activities = append(w.activities, change.Activity)
	return change
}

func TestMentionAndItsChangeAreReadApart(t *testing.T) {
	for read, want := range map[string]string{"mention": "A A*", "change": "A* A", "both": "A A", "an old mark": "A A"} {
		t.Run(read, func(t *testing.T) {
			l, wiki, _ := watchingAll(t)
			first, change := wiki.arrive("A"), wiki.arrive("A")
			mention := wiki.mentionIn(change)
			if read == "an old mark" {
				must(t, l.marks.add(t.Context(), "ann", []string{markOf(change.ID)}, nil))
			}
			l.mark(map[string]string{"mention": mention.Key(), "change": change.Key(), "both": change.ID}[read])
			l.want(user("ann"), want)
			if got := l.box(user("ann")).Entries[1].Since; got != first.ID {
				t.Errorf("the change reaches back to %s, want %s", got, first.ID)
			}
		})
	}
}

func TestMarkingAllLeavesOnlyWhatHasArrivedSince(t *testing.T) {
	l, wiki, _ := watchingAll(t)
	wiki.arrive("A")
	wiki.arrive("B")
	shown := api.Map(l.box(user("ann")).Entries, api.InboxItem.Key)
	late := wiki.arrive("A")
	l.mark(shown...)
	l.want(user("ann"), "A* B")
	if got := l.box(user("ann")).Entries[0].Since; got != late.ID {
		t.Errorf("the unread item reaches back to %s, want only %s", got, late.ID)
	}
}

func TestMentionLeadsToItsPassage(t *testing.T) {
	for text, want := range map[string]string{
		"ask @anna first\nthen @Ann, please": "text=then-,%40Ann%2C,-please&",
		"for @crew":                          "text=for-,%40crew&",
	} {
		item := api.InboxItem{Activity: api.Activity{Kind: api.PageMentioned, Page: "A", Text: text}, Reader: "ann"}
		if got := item.Path(); !strings.HasPrefix(got, "/A#:~:"+want) {
			t.Errorf("%q leads to %s, want %s", text, got, want)
		}
	}
}

package pageref

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage"
)

// fixedWiki gives every reference one place, and counts the questions.
type fixedWiki struct {
	place Place
	asked int
}

func (w *fixedWiki) Locate(Ref) (Place, error) {
	w.asked++
	return w.place, nil
}

// TestTrackerAsksAgainOnlyAfterChanges: the page was renamed from Old to New.
func TestTrackerAsksAgainOnlyAfterChanges(t *testing.T) {
	for name, c := range map[string]struct {
		kind    storage.Kind
		path    string
		expires bool
	}{
		"an edit":                   {storage.KindPage, "New.md", false},
		"a deletion":                {storage.KindDelete, "New.md", true},
		"an edit under an old name": {storage.KindPage, "Old.md", true},
		"another page's deletion":   {storage.KindDelete, "Other.md", false},
	} {
		t.Run(name, func(t *testing.T) {
			store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
			if err != nil {
				t.Fatal(err)
			}
			defer store.Close()
			save := func(kind storage.Kind, parents ...storage.Hash) storage.Hash {
				d := storage.Draft{Kind: kind, Path: c.path, Parents: parents, Author: storage.Ident{Name: "ann"}}
				commits, err := store.Save(t.Context(), d)
				if err != nil {
					t.Fatal(err)
				}
				return commits[0].Hash
			}
			first := save(storage.KindPage)

			wiki := &fixedWiki{place: Place{Names: []string{"New"}, Via: []string{"New", "Old"}}}
			tracker := Track(store, wiki)
			defer tracker.Close()
			locate := func() {
				if _, err := tracker.Locate(Ref{Page: "Old"}); err != nil {
					t.Fatal(err)
				}
			}
			locate()
			save(c.kind, first)
			expired := tracker.Expire()
			locate()
			if askedAgain := wiki.asked == 2; askedAgain != c.expires || (len(expired) == 1) != c.expires {
				t.Errorf("%v expired, and the wiki was asked %d times", expired, wiki.asked)
			}
		})
	}
}

// TestExpireIsFreeAfterAnImport: every view of a page calls it.
func TestExpireIsFreeAfterAnImport(t *testing.T) {
	var tracker Tracker
	commits := make([]storage.Committed, 2000)
	for i := range commits {
		commits[i].Commit = &storage.Commit{Path: fmt.Sprintf("Page %d.md", i)}
	}
	tracker.note(commits)
	tracker.Expire()
	if allocations := testing.AllocsPerRun(10, func() { tracker.Expire() }); allocations != 0 {
		t.Errorf("without new commits, it allocates %v times", allocations)
	}
}

package watch

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record/recordtest"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

type testWiki struct {
	activities []api.Activity
	renamed    map[string]string
	err        error
}

func (w *testWiki) Activities(q api.ActivityQuery) ([]api.Activity, error) {
	return slices.DeleteFunc(slices.Clone(w.activities), func(a api.Activity) bool { return !q.Wanted(a) }), w.err
}

func (w *testWiki) Title(name string) string { return name }

func (w *testWiki) Locate(ref pageref.Ref) (pageref.Place, error) { return pageref.At(ref.Page), nil }

func (w *testWiki) Revision(context.Context, string) (storage.Hash, bool, error) {
	return storage.Hash{}, false, nil
}

func (w *testWiki) PagesBelow(authz.Principal, string, int) ([]pageref.Ref, error) { return nil, nil }

func (w *testWiki) Folders(name string, _ []pageref.Ref) ([]string, error) {
	return strings.Fields(w.renamed[name]), nil
}

func (w *testWiki) ParseFolder(name string) (string, error) {
	if strings.Contains(name, "..") {
		return "", api.BadRequest("page", "no name")
	}
	return name, nil
}

// happen adds an activity that is later than all others and all watches, and returns its ID.
func (w *testWiki) happen(a api.Activity) string {
	a.ID = fmt.Sprintf("%010d-id", len(w.activities))
	a.Time = time.Now().Add(time.Hour + time.Duration(len(w.activities))*time.Second)
	w.activities = append(w.activities, a)
	return a.ID
}

func (w *testWiki) change(page string) string {
	return w.happen(api.Activity{Kind: api.PageChanged, Page: page, User: "bob"})
}

type lists struct {
	*Lists
	t *testing.T
}

func openLists(t *testing.T, store *storage.Store, wiki *testWiki) lists {
	l := lists{Open(store, wiki), t}
	t.Cleanup(func() { must(t, l.Close()) })
	return l
}

// watchingAll returns lists in which ann watches the whole wiki.
func watchingAll(t *testing.T) (lists, *testWiki, *storage.Store) {
	wiki, store := &testWiki{}, recordtest.New(t, 1).Stores[0]
	l := openLists(t, store, wiki)
	must(t, l.Set(t.Context(), user("ann"), "/", true))
	return l, wiki, store
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func user(id string) authz.Principal {
	p := authz.Credentials{}.Principal()
	p.User = id
	return p
}

func (l lists) box(by authz.Principal) inbox {
	l.t.Helper()
	box, err := l.inbox(by)
	must(l.t, err)
	return box
}

// want compares the pages of an inbox. Those of unread items have a star.
func (l lists) want(by authz.Principal, want string) {
	l.t.Helper()
	have := api.Map(l.box(by).Entries, func(item api.InboxItem) string {
		if item.Read {
			return item.Page
		}
		return item.Page + "*"
	})
	if got := strings.Join(have, " "); got != want {
		l.t.Errorf("the inbox has %q, want %q", got, want)
	}
}

func (l lists) mark(ids ...string) {
	l.t.Helper()
	must(l.t, l.markRead(l.t.Context(), user("ann"), ids))
}

func TestWhatConcernsAUser(t *testing.T) {
	wiki, ann := &testWiki{}, user("ann")
	l := openLists(t, recordtest.New(t, 1).Stores[0], wiki)
	ann.Reads = authz.NewScope(map[string]bool{"A/Hidden": false})
	must(t, l.Set(t.Context(), ann, "A/", true))
	must(t, l.Set(t.Context(), ann, "A/Hidden", true))
	for _, page := range []string{"A/Early", "A/Twice", "A/Hidden", "AB", "A", "A/Twice"} {
		wiki.change(page)
	}
	wiki.activities[0].Time = time.Now().Add(-time.Hour)
	wiki.happen(api.Activity{Kind: api.PageChanged, Page: "A/Own", User: "ann"})
	wiki.happen(api.Activity{Kind: api.CommentAdded, Page: "Mention", Mentioned: []string{"ann"}})
	wiki.happen(api.Activity{Kind: api.CommentAdded, Page: "Reply", Answered: []string{"ann", "cy"}})
	l.want(ann, "Reply* Mention* A/Twice* A*")
	if watches := l.box(ann).Watches; fmt.Sprint(watches) != "{[A] 4}" {
		t.Errorf("got %v", watches)
	}
	byUser, err := l.Distribute(wiki.activities)
	if err != nil || len(byUser) != 2 || len(byUser["ann"]) != 6 || len(byUser["cy"]) != 1 {
		t.Errorf("got %v, %v", byUser, err)
	}

	wiki.renamed = map[string]string{"A": "Z"}
	wiki.change("Z/New")
	l.want(ann, "Z/New* Reply* Mention*")
	must(t, l.Set(t.Context(), ann, "Z", false))
	l.want(ann, "Reply* Mention*")
}

func TestRefusals(t *testing.T) {
	l, wiki, _ := watchingAll(t)
	for i := range maxWatches - 1 {
		must(t, l.Set(t.Context(), user("ann"), fmt.Sprint(i), true))
	}
	for name, want := range map[string]string{"": "required", "a/..": "no name", "One more": "200 pages"} {
		if err := l.Set(t.Context(), user("ann"), name, true); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", name, err)
		}
	}
	must(t, l.Set(t.Context(), user("ann"), "7", true)) // it is watched already
	must(t, l.Set(t.Context(), user("bob"), "One more", true))
	wiki.err = errors.New("damaged")
	if err := l.markRead(t.Context(), user("ann"), []string{wiki.change("A")}); !errors.Is(err, wiki.err) {
		t.Errorf("without an inbox: %v", err)
	}
}

// TestMarksStaySmall reads more items than there are slots, while one read item stays in the inbox.
func TestMarksStaySmall(t *testing.T) {
	l, wiki, store := watchingAll(t)
	l.mark(wiki.change("Old"))
	for range 2 * slots {
		l.mark(wiki.change("Busy"))
	}
	l.want(user("ann"), "Busy Old")
	before := store.LastArrival()
	l.mark("unknown", wiki.activities[0].ID)
	if store.LastArrival() != before {
		t.Error("marks that change nothing were stored")
	}
	paths := map[string]bool{}
	must(t, store.Envelopes(format.RecordFolder("watch-mark"), func(path string, content []byte) error {
		paths[path] = true
		if len(content) > 100 {
			return fmt.Errorf("a mark takes %d bytes: %q", len(content), content)
		}
		return nil
	}))
	if len(paths) != slots {
		t.Errorf("%d records", len(paths))
	}
}

func TestMarksOfOlderReleasesCount(t *testing.T) {
	l, wiki, _ := watchingAll(t)
	must(t, l.marks.lists.Put(t.Context(), "ann", []string{markOf(wiki.change("A"))}))
	wiki.change("B")
	l.mark(wiki.change("C"))
	l.want(user("ann"), "C B* A")
}

func TestMarksOfAPartitionUnite(t *testing.T) {
	wiki, mesh := &testWiki{}, recordtest.New(t, 2)
	a, b := openLists(t, mesh.Stores[0], wiki), openLists(t, mesh.Stores[1], wiki)
	must(t, a.Set(t.Context(), user("ann"), "/", true))
	mesh.Heal()
	a.mark(wiki.change("A"))
	b.mark(wiki.change("B"))
	a.want(user("ann"), "B* A")
	mesh.Heal()
	a.mark(wiki.change("C"))
	a.want(user("ann"), "C B A")
}

// TestListsEqualThoseFromScratch watches and reads, while commits spread and bans come and go.
func TestListsEqualThoseFromScratch(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 1, 4) {
		random, mesh, wiki := rand.New(rand.NewPCG(seed, 0)), recordtest.New(t, 3), &testWiki{}
		nodes := api.Map(mesh.Stores, func(s *storage.Store) lists { return openLists(t, s, wiki) })
		for step := range testsize.Pick(t, 60, 150) {
			at, page := random.IntN(3), fmt.Sprint("P", random.IntN(4))
			l := nodes[at]
			switch random.IntN(5) {
			case 0:
				must(t, l.Set(t.Context(), user("ann"), page, random.IntN(3) > 0))
			case 1, 2:
				l.mark(wiki.change(fmt.Sprint(page, "/", step)))
			default:
				mesh.Stir(random)
			}
			fresh := lists{Open(mesh.Stores[at], wiki), t}
			got, want := l.box(user("ann")), fresh.box(user("ann"))
			if !reflect.DeepEqual([]any{got, l.watches.byUser, l.marks.byUser}, []any{want, fresh.watches.byUser, fresh.marks.byUser}) {
				t.Fatalf("seed %d, step %d:\n got %v\nwant %v", seed, step, got, want)
			}
			must(t, fresh.Close())
		}
	}
}

func (*testWiki) Byline(string) string { return "" }

func (*testWiki) DisplayName(string) string { return "" }

func TestInboxGoesByArrival(t *testing.T) {
	l, wiki, store := watchingAll(t)
	const year = 365 * 24 * time.Hour
	change := func(page string, clockAhead time.Duration) string {
		id := wiki.change(page)
		last := &wiki.activities[len(wiki.activities)-1]
		last.Time, last.Arrival = time.Now().Add(clockAhead), store.LastArrival()+uint64(len(wiki.activities))
		return id
	}
	l.mark(change("Plan", year))
	l.want(user("ann"), "Plan")
	change("Plan", 0)
	change("Harvest", -year)
	l.want(user("ann"), "Harvest* Plan*")
}

func TestItemReachesBackToTheLastMark(t *testing.T) {
	l, wiki, _ := watchingAll(t)
	l.mark(wiki.change("Plan"))
	first := wiki.happen(api.Activity{Kind: api.PageChanged, Page: "Plan", Author: "cy", User: "cy"})
	wiki.happen(api.Activity{Kind: api.PageChanged, Page: "Plan", Author: "di", Quiet: true, CoAuthors: []api.Writer{{Name: "me", User: "ann"}, {Name: "ed"}}})
	last := wiki.happen(api.Activity{Kind: api.PageChanged, Page: "Plan", Author: "cy2", User: "cy"})
	wiki.happen(api.Activity{Kind: api.PageChanged, Page: "Plan", Author: "mover", Relinked: true})
	for range 2 * slots { // each takes the oldest slot that is not needed
		l.mark(wiki.change("Busy"))
	}
	item := l.box(user("ann")).Entries[1]
	if item.ID != last || item.Since != first || item.Read || fmt.Sprint(item.Writers) != "[{cy2 cy} {di } {ed }]" {
		t.Errorf("got %+v, want the changes from %s to %s", item, first, last)
	}
	l.mark(last)
	next := wiki.change("Plan")
	if item := l.box(user("ann")).Entries[0]; item.Since != next {
		t.Errorf("after reading, the item begins at %s, want %s", item.Since, next)
	}
}

func TestItemCountsFurtherWriters(t *testing.T) {
	l, wiki, _ := watchingAll(t)
	for i := range 2 * (maxWriters + 2) {
		wiki.happen(api.Activity{Kind: api.PageChanged, Page: "Plan", Author: fmt.Sprint("writer", i/2)})
	}
	says := l.box(user("ann")).Entries[0].Says(i18n.English, "ann", wiki)
	if !strings.HasPrefix(says, "writer21, writer20, ") || !strings.HasSuffix(says, " writer2 and 2 others changed Plan") {
		t.Errorf("got %q", says)
	}
}

// TestMarkCoversNoRival has the inbox of the node "here", which gets the changes of "there" after its own.
func TestMarkCoversNoRival(t *testing.T) {
	l, wiki, _ := watchingAll(t)
	arrive := func(log string, fork uint64) string {
		arrival := uint64(len(wiki.activities) + 1)
		return wiki.happen(api.Activity{Kind: api.PageChanged, Page: "Plan", Author: log, Log: log, Fork: fork, Arrival: arrival})
	}
	arrive("third", 0) // both nodes have it
	first := arrive("here", 0)
	last := arrive("here", 0)
	arrive("there", 2)
	must(t, l.marks.add(t.Context(), "ann", []string{markOf(arrive("there", 2))}, nil))
	box := l.box(user("ann"))
	if item := box.Entries[0]; item.ID != last || item.Since != first || box.Unread != 1 || fmt.Sprint(item.Writers) != "[{here }]" {
		t.Errorf("got %+v, want the changes from %s to %s", box, first, last)
	}
	l.mark(last)
	for range slots + 1 { // each takes the oldest slot that is not needed
		l.mark(wiki.change("Busy"))
	}
	l.want(user("ann"), "Plan Busy")
}

func TestReadingMarksTheRivalsThatAnItemShows(t *testing.T) {
	l, wiki, _ := watchingAll(t)
	first := wiki.happen(api.Activity{Kind: api.PageChanged, Page: "Plan", Log: "here", Arrival: 1})
	last := wiki.happen(api.Activity{Kind: api.PageChanged, Page: "Plan", Log: "there", Arrival: 2, Fork: 1})
	if item := l.box(user("ann")).Entries[0]; item.ID != last || item.Since != first {
		t.Errorf("got %+v, want the changes from %s to %s", item, first, last)
	}
	l.mark(last)
	l.want(user("ann"), "Plan")
}

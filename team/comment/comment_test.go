package comment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record/recordtest"
	"github.com/erwik/erwik/storage"
)

// testWiki has every page but Missing. The ID of a user is the name.
type testWiki struct {
	moved          map[string]string
	located        int
	carryErr       error
	authors        []string
	readersComment bool
}

func (w *testWiki) Revision(_ context.Context, page string) (storage.Hash, bool, error) {
	return storage.Hash{}, page != "Missing", nil
}

func (w *testWiki) Locate(ref pageref.Ref) (pageref.Place, error) {
	w.located++
	if to := strings.Fields(w.moved[ref.Page]); len(to) > 0 {
		return pageref.Place{Names: to, Via: append([]string{ref.Page}, to...)}, nil
	}
	return pageref.At(ref.Page), nil
}

func (w *testWiki) Users() ([]api.User, error) {
	return api.Map(strings.Fields("ann bob cy zoë 李"), func(name string) api.User { return api.User{ID: name, Name: name} }), nil
}

func (w *testWiki) UserByID(id string) (api.User, error)        { return api.User{ID: id, Name: id}, nil }
func (w *testWiki) PrincipalOf(id string) authz.Principal       { return member(id) }
func (w *testWiki) AuthorsOf(string) ([]string, error)          { return slices.Clone(w.authors), nil }
func (w *testWiki) LinksOf(authz.Principal, string) Links       { return nil }
func (w *testWiki) Byline(string) string                        { return "" }
func (w *testWiki) ReadersComment() bool                        { return w.readersComment }
func (w *testWiki) ParseAuthor(name string) (string, error)     { return name, nil }
func (w *testWiki) CarryRules(context.Context, ...string) error { return w.carryErr }

func (w *testWiki) KnownOn(authz.Principal, string) ([]string, error) { return w.authors, nil }

type board struct {
	*Board
	t     *testing.T
	wiki  *testWiki
	store *storage.Store
}

func openBoard(t *testing.T, store *storage.Store) board {
	wiki := &testWiki{moved: map[string]string{}}
	b := board{Open(store, wiki, wiki), t, wiki, store}
	t.Cleanup(func() { must(t, b.Close()) })
	return b
}

func newBoard(t *testing.T) board { return openBoard(t, recordtest.New(t, 1).Stores[0]) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func editor(name string) authz.Principal {
	p := authz.Credentials{Unlocked: true}.Principal()
	p.Identity = authz.Identity{User: name, Name: name}
	return p
}

func wantRefusal(t *testing.T, err error, status int, text string) {
	t.Helper()
	refusal, _ := errors.AsType[*api.Error](err)
	if refusal == nil || refusal.Status != status || !strings.Contains(refusal.Detail.String(), text) {
		t.Errorf("got %#v, want status %d with %q", err, status, text)
	}
}

func (b board) add(user, page, text, replyTo string) string {
	b.t.Helper()
	c, err := b.Add(b.t.Context(), editor(user), page, api.CommentRequest{Text: text, ReplyTo: replyTo})
	must(b.t, err)
	return c.ID
}

func (b board) threads(page string) []api.Thread {
	b.t.Helper()
	threads, err := b.Threads(b.t.Context(), editor("ann"), page)
	must(b.t, err)
	return threads
}

// want compares the threads of a page, written as "first,reply; resolved!".
func (b board) want(page, want string) {
	b.t.Helper()
	have := api.Map(b.threads(page), func(t api.Thread) string {
		text := strings.Join(api.Map(t.Comments, func(c api.Comment) string { return c.Text }), ",")
		if t.Resolved {
			text += "!"
		}
		return text
	})
	if got := strings.Join(have, "; "); got != want {
		b.t.Errorf("%s has %q, want %q", page, got, want)
	}
}

// move deletes the old name, as a rename does.
func (b board) move(from, to string) {
	draft := storage.Draft{Kind: storage.KindPage, Path: from + storage.PageSuffix, Author: storage.Ident{Name: "x"}}
	deletion := storage.Draft{Kind: storage.KindDelete, Path: draft.Path, Author: draft.Author, After: []int{0}}
	_, err := b.store.Save(b.t.Context(), draft, deletion)
	must(b.t, err)
	b.wiki.moved[from] = to
}

func TestRefusals(t *testing.T) {
	b := newBoard(t)
	reader, outsider := editor("rita"), editor("otto")
	reader.Writes = authz.NewScope(map[string]bool{"": false})
	outsider.Reads = authz.NewScope(map[string]bool{"A": false})
	elsewhere := b.add("ann", "B", "elsewhere", "")
	for _, c := range []struct {
		by      authz.Principal
		page    string
		request api.CommentRequest
		status  int
		text    string
	}{
		{editor("ann"), "A", api.CommentRequest{Text: " \r\n"}, 400, "1 to 10000 bytes"},
		{editor("ann"), "A", api.CommentRequest{Text: strings.Repeat("x", maxText+1)}, 400, "not 10001"},
		{editor("ann"), "A", api.CommentRequest{Text: "\xff"}, 400, "UTF-8"},
		{editor("ann"), "A", api.CommentRequest{Text: strings.Repeat("@a ", maxMentions+1)}, 400, "mentions"},
		{editor("ann"), "A", api.CommentRequest{Text: "x", Passage: api.Passage{After: strings.Repeat("x", 201)}}, 400, "quote"},
		{editor("ann"), "A", api.CommentRequest{Text: "x", ReplyTo: elsewhere}, 404, "no such comment"},
		{editor("ann"), "Missing", api.CommentRequest{Text: "x"}, 404, ""},
		{outsider, "A", api.CommentRequest{Text: "x"}, 404, ""},
		{reader, "A", api.CommentRequest{Text: "x"}, 403, ""},
	} {
		_, err := b.Add(t.Context(), c.by, c.page, c.request)
		wantRefusal(t, err, c.status, c.text)
	}
	b.wiki.carryErr = errors.New("the disk is full")
	if _, err := b.Add(t.Context(), editor("ann"), "A", api.CommentRequest{Text: "x"}); !errors.Is(err, b.wiki.carryErr) {
		t.Errorf("a comment without its rules: %v", err)
	}
	b.want("A", "")
}

func TestDelete(t *testing.T) {
	b := newBoard(t)
	first := b.add("ann", "A", "why?", "")
	reply := b.add("bob", "A", "because", first)
	wantRefusal(t, b.Delete(t.Context(), editor("bob"), "A", first), 403, "comments of others")
	must(t, b.Delete(t.Context(), editor("ann"), "A", first))
	b.want("A", ",because")
	must(t, b.Delete(t.Context(), authz.Credentials{Operator: true}.Principal(), "A", reply))
	b.want("A", "")
	wantRefusal(t, b.Delete(t.Context(), editor("bob"), "A", reply), 404, "no such comment")
}

func TestConcurrentReplyReopens(t *testing.T) {
	mesh := recordtest.New(t, 2)
	a, b := openBoard(t, mesh.Stores[0]), openBoard(t, mesh.Stores[1])
	id := a.add("ann", "A", "why?", "")
	mesh.Heal()
	_, err := a.Resolve(t.Context(), editor("ann"), "A", api.ResolveRequest{ID: id, Resolved: true})
	must(t, err)
	a.want("A", "why?!")
	b.add("bob", "A", "because", id)
	a.TakeChanged()
	mesh.Heal()
	a.want("A", "why?,because")
	if pages := a.TakeChanged(); !slices.Equal(pages, []string{"A"}) || len(a.TakeChanged()) > 0 {
		t.Errorf("the changed pages are %q", pages)
	}
}

func TestLimits(t *testing.T) {
	b := newBoard(t)
	first := b.add("ann", "A", "first", "")
	last := ""
	for range maxOfPage - 1 {
		last = b.add("ann", "A", "more", first)
	}
	_, err := b.Add(t.Context(), editor("ann"), "A", api.CommentRequest{Text: "x"})
	wantRefusal(t, err, 409, "a page holds 1000")
	must(t, b.Delete(t.Context(), editor("ann"), "A", last))
	_, err = b.Add(t.Context(), editor("ann"), "A", api.CommentRequest{Text: "x", ReplyTo: first})
	wantRefusal(t, err, 409, "a thread holds 1000")
	b.add("ann", "A", "in place of the deleted one", "")
}

func TestMentionsAndAnswers(t *testing.T) {
	b := newBoard(t)
	var added api.Activity
	b.Added = func(a api.Activity) { added = a }
	b.add("bob", "A", "@zoë, @李 and @zoë. Not mail@ann or @nobody", b.add("ann", "A", "who?", ""))
	if fmt.Sprint(added.Mentioned, added.Answered) != "[zoë 李] [ann]" {
		t.Errorf("got %+v", added)
	}
}

func TestOnlyDeletedNamesAreLocatedAgain(t *testing.T) {
	b := newBoard(t)
	b.add("ann", "A", "moves", "")
	b.add("ann", "Other", "stays", "")
	b.want("A", "moves")
	b.wiki.located = 0
	b.move("A", "B")
	b.want("A", "")
	b.want("B", "moves")
	if b.wiki.located != 1 {
		t.Errorf("the wiki was asked %d times", b.wiki.located)
	}
}

func TestCommentStandsUnderEachName(t *testing.T) {
	b := newBoard(t)
	thread := b.add("ann", "A", "@bob", "")
	b.move("A", "B C")
	b.add("ann", "C", "reply", thread)
	b.want("B", "@bob")
	b.want("C", "@bob,reply")
	found, err := b.Activities(api.ActivityQuery{User: "bob", Most: 5, Wanted: func(api.Activity) bool { return true }})
	if err != nil || len(found) != 1 {
		t.Errorf("bob gets %v, %v", found, err)
	}
}

// TestIndexEqualsOneFromScratch comments, deletes and renames, while commits spread and bans come and go.
func TestIndexEqualsOneFromScratch(t *testing.T) {
	pages, users := []string{"A", "A/B", "C", "D/E"}, []string{"ann", "bob", "cy"}
	for seed := range testsize.Pick[uint64](t, 1, 4) {
		random, mesh := rand.New(rand.NewPCG(seed, 0)), recordtest.New(t, 3)
		boards := api.Map(mesh.Stores, func(s *storage.Store) board { return openBoard(t, s) })
		for step := range testsize.Pick(t, 60, 150) {
			b, page, user := boards[random.IntN(3)], pages[random.IntN(4)], users[random.IntN(3)]
			threads, some := b.threads(page), ""
			if len(threads) > 0 {
				comments := threads[random.IntN(len(threads))].Comments
				some = comments[random.IntN(len(comments))].ID
			}
			switch action := random.IntN(12); {
			case action < 2:
				b.add(user, page, "@"+users[step%3], "")
			case action < 4:
				b.add(user, page, "reply", some)
			case action < 6 && some != "":
				must(t, b.Delete(t.Context(), authz.Credentials{Operator: true}.Principal(), page, some))
			case action == 6:
				b.move(page, pages[random.IntN(4)])
			default:
				mesh.Stir(random)
			}
			b.wantSameAsFresh(pages, user)
		}
	}
}

// wantSameAsFresh also compares a query with a search of all comments.
func (b board) wantSameAsFresh(pages []string, user string) {
	b.t.Helper()
	fresh := board{Open(b.store, b.wiki, b.wiki), b.t, b.wiki, b.store}
	defer fresh.Close()
	for _, page := range pages {
		if got, want := b.threads(page), fresh.threads(page); !reflect.DeepEqual(got, want) {
			b.t.Fatalf("%s has %v, want %v", page, got, want)
		}
	}
	if !reflect.DeepEqual(b.index, fresh.index) {
		b.t.Fatalf("the index is %v, want %v", b.index, fresh.index)
	}
	q := api.ActivityQuery{User: user, Folders: map[string]api.Moment{"A": {}, "A/B": {}}, Most: 5}
	q.Wanted = func(a api.Activity) bool {
		return a.User != user && (a.Page[0] == 'A' || slices.Contains(slices.Concat(a.Mentioned, a.Answered), user))
	}
	var want []string
	var all []*filed
	for _, c := range fresh.index.byKey {
		all = append(all, &filed{c, cmp.Or(b.wiki.moved[c.Page], c.Page)})
	}
	slices.SortFunc(all, byArrival)
	for _, c := range slices.Backward(all) {
		if c.Text != "" && q.Wanted(c.activity(c.page)) && len(want) < q.Most {
			want = append(want, c.ID)
		}
	}
	found, err := b.Activities(q)
	if got := api.Map(found, func(a api.Activity) string { return a.ID }); err != nil || !slices.Equal(got, want) {
		b.t.Fatalf("the query finds %v, %v; want %v", got, err, want)
	}
}

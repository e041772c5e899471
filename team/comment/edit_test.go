package comment

import (
	"fmt"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/record/recordtest"
)

func (b board) first() api.Comment { return b.threads("A")[0].Comments[0] }

// edit changes the first comment of the page A.
func (b board) edit(user, text string) error {
	c := b.first()
	_, err := b.Edit(b.t.Context(), editor(user), "A", api.CommentEdit{ID: c.ID, Version: c.Version, Text: text})
	return err
}

func TestEdit(t *testing.T) {
	b := newBoard(t)
	b.add("ann", "A", "@bob yes", "")
	stale := b.first()
	var added []string
	b.Added = func(a api.Activity) { added = append(added, fmt.Sprint(a.Kind, a.Mentioned)) }
	wantRefusal(t, b.edit("bob", "no"), 403, "comments of others")
	wantRefusal(t, b.edit("ann", " "), 400, "1 to 10000 bytes")
	b.TakeChanged()
	must(t, b.edit("ann", "@bob no"))
	must(t, b.edit("ann", "@bob @cy no"))
	if c := b.first(); c.Text != "@bob @cy no" || c.Edited.IsZero() || !slices.Equal(added, []string{"comment.mentioned[cy]"}) {
		t.Errorf("got %+v, and the notifications %q", c, added)
	}
	if pages := b.TakeChanged(); !slices.Equal(pages, []string{"A"}) {
		t.Errorf("the changed pages are %q", pages)
	}
	_, err := b.Edit(t.Context(), editor("ann"), "A", api.CommentEdit{ID: stale.ID, Version: stale.Version, Text: "late"})
	wantRefusal(t, err, 409, "edited elsewhere")
}

func TestConcurrentEditsAreKept(t *testing.T) {
	mesh := recordtest.New(t, 2)
	a, b := openBoard(t, mesh.Stores[0]), openBoard(t, mesh.Stores[1])
	id := a.add("ann", "A", "first", "")
	a.add("bob", "A", "reply", id)
	mesh.Heal()
	must(t, a.edit("ann", "left"))
	must(t, b.edit("ann", "right"))
	mesh.Heal()
	for _, c := range []api.Comment{a.first(), b.first()} {
		if texts := slices.Sorted(slices.Values(append(c.Concurrent, c.Text))); fmt.Sprint(texts) != "[left right]" {
			t.Errorf("the texts are %q", texts)
		}
	}
	must(t, a.edit("ann", a.first().Text))
	mesh.Heal()
	if c := b.first(); len(c.Concurrent) > 0 {
		t.Errorf("an edit has left %q", c.Concurrent)
	}

	must(t, a.Delete(t.Context(), editor("ann"), "A", id))
	must(t, b.edit("ann", "once"))
	must(t, b.edit("ann", "twice, and so the winning version"))
	mesh.Heal()
	a.want("A", ",reply")
	b.want("A", ",reply")
}

func TestReadersComment(t *testing.T) {
	b := newBoard(t)
	reader := editor("rita")
	reader.Grants = reader.Grants.Without(authz.EditSome, authz.Edit)
	token, visitor := reader, reader
	token.Token, visitor.Identity = "t", authz.Identity{}
	add := func(by authz.Principal) (api.SavedComment, error) {
		return b.Add(t.Context(), by, "A", api.CommentRequest{Text: "x"})
	}
	_, err := add(reader)
	wantRefusal(t, err, 403, "may not write")
	b.wiki.readersComment = true
	_, err = add(token)
	wantRefusal(t, err, 403, "with this token")
	_, err = add(visitor)
	wantRefusal(t, err, 401, "need an account")
	own, err := add(reader)
	must(t, err)
	_, err = b.Resolve(t.Context(), reader, "A", api.ResolveRequest{ID: own.ID, Resolved: true})
	must(t, err)
	anonymous := b.add("", "A", "by a visitor", "")
	_, err = b.Resolve(t.Context(), reader, "A", api.ResolveRequest{ID: anonymous, Resolved: true})
	wantRefusal(t, err, 403, "threads of others")
	wantRefusal(t, b.Delete(t.Context(), reader, "A", anonymous), 403, "comments of others")
}

func TestMarkup(t *testing.T) {
	for text, want := range map[string]string{
		`<b>&" javascript:x`:          `&lt;b&gt;&amp;&#34; javascript:x`,
		`(https://x.example/a_(b)).`:  `(<a rel="nofollow noreferrer" href="https://x.example/a_(b)">https://x.example/a_(b)</a>).`,
		`http://x/?a&b"c看`:            `<a rel="nofollow noreferrer" href="http://x/?a&amp;b">http://x/?a&amp;b</a>&#34;c看`,
		`[[Plan|<i>]] [[New]] [[..]]`: `<a class="wikilink" href="/Plan">&lt;i&gt;</a> <a class="missing" href="/New">New</a> [[..]]`,
		`请@Bob看 @otto`:                `请<bdi class="mention" title="@bob">@B &lt;M&gt;</bdi>看 @otto`,
	} {
		m := markup{
			links: func(target string) (string, bool) {
				return map[string]string{"Plan": "/Plan", "New": "/New"}[target], target == "Plan"
			},
			worked: map[string]string{"bob": "1"},
			person: func(string, string) api.Person { return api.Person{Name: "bob", DisplayName: "B <M>"} },
		}
		if got := string(m.html(text)); got != want {
			t.Errorf("%q becomes %s, want %s", text, got, want)
		}
	}
}

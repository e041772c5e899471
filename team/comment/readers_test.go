package comment

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/record/recordtest"
)

// member is an editor. Ann reads everything, bob reads Pay, and cy reads Law.
func member(name string) authz.Principal {
	p := editor(name)
	p.Reads = authz.NewScope(map[string]bool{"Pay": name == "ann" || name == "bob", "Law": name == "ann" || name == "cy"})
	return p
}

func (*testWiki) Widens(from, to string) bool {
	return slices.ContainsFunc([]string{"bob", "cy", "zoë"}, func(name string) bool {
		return member(name).CanRead(to) && !member(name).CanRead(from)
	})
}

// moveTo gives the only page another name.
func (b board) moveTo(name string) {
	b.wiki.moved = map[string]string{"A": name, "Pay/A": name, "Law/A": name}
	b.places.Clear()
	b.feed.Restart()
}

func (b board) editAt(page, text string) error {
	b.moveTo(page)
	c := b.threads(page)[0].Comments[0]
	_, err := b.Edit(b.t.Context(), editor("ann"), page, api.CommentEdit{ID: c.ID, Version: c.Version, Text: text})
	return err
}

// readers names who sees the only comment once its page is open to all.
func (b board) readers() string {
	b.moveTo("A")
	return strings.Join(slices.DeleteFunc([]string{"bob", "cy"}, func(name string) bool {
		threads, err := b.Threads(b.t.Context(), member(name), "A")
		must(b.t, err)
		recent, err := b.Recent(member(name))
		must(b.t, err)
		return len(threads)+len(recent) == 0
	}), " ")
}

func TestEditKeepsTheReadersOfAllNames(t *testing.T) {
	for _, c := range []struct{ written, edited, readers, forOlderNodes string }{
		{"A", "B", "bob cy", "A"},
		{"A", "Pay/A", "bob", "Pay/A"},
		{"Pay/A", "A", "bob", "Pay/A"},
		{"Pay/A", "Law/A", "", "Pay/A"},
	} {
		b := newBoard(t)
		id := b.add("ann", c.written, "first", "")
		var mailed []string
		b.Added = func(a api.Activity) { mailed = a.Mentioned }
		must(t, b.editAt(c.edited, "@bob @cy second"))
		stored, err := b.comments.Get(id)
		must(t, err)
		if b.readers() != c.readers || strings.Join(mailed, " ") != c.readers || stored.Value.Page != c.forOlderNodes {
			t.Errorf("%+v: read by %q, mailed to %q, stored under %q", c, b.readers(), mailed, stored.Value.Page)
		}
	}
}

func TestConcurrentEditKeepsItsReaders(t *testing.T) {
	mesh := recordtest.New(t, 2)
	a, b := openBoard(t, mesh.Stores[0]), openBoard(t, mesh.Stores[1])
	a.add("ann", "A", "first", "")
	mesh.Heal()
	must(t, a.editAt("Pay/A", "secret"))
	must(t, b.editAt("A", "once"))
	must(t, b.editAt("A", "twice, and so the winning version"))
	mesh.Heal()
	if a.readers() != "bob" || b.readers() != "bob" {
		t.Errorf("the readers are %q and %q", a.readers(), b.readers())
	}
}

func TestNamesOfACommentAreLimited(t *testing.T) {
	b := newBoard(t)
	b.add("ann", "A", "first", "")
	for i := 1; i < maxNames; i++ {
		must(t, b.editAt(fmt.Sprint("A", i), fmt.Sprint(i)))
	}
	wantRefusal(t, b.editAt("B", "more"), 409, "20 names")
	must(t, b.editAt("A", "under a known name"))
}

package page_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t testing.TB, s *page.Service, name page.Name) *page.Page {
	t.Helper()
	p, err := s.Page(t.Context(), name)
	must(t, err)
	return p
}

// move renames a page, and returns its commit under the new name.
func move(t testing.TB, s *page.Service, from, to page.Name) *storage.Commit {
	t.Helper()
	old, next := read(t, s, from), read(t, s, to)
	must(t, page.CheckMove(old, next))
	c, err := s.Move(t.Context(), editkind.Move, "", "", []page.Step{page.MoveStep(old, next, old.Text)}, nil)
	must(t, err)
	return c
}

func remove(t testing.TB, s *page.Service, name page.Name) *storage.Commit {
	t.Helper()
	saved, err := s.Save(t.Context(), page.Edit{Name: name, Delete: true, Mode: page.OnTop})
	must(t, err)
	return saved.Commit
}

// placeOf returns the names of a page, "deleted" or "not here".
func placeOf(t testing.TB, s *page.Service, ref storage.Hash) string {
	t.Helper()
	p, err := s.Resolve(ref)
	must(t, err)
	switch {
	case len(p.Via) == 0:
		return "not here"
	case len(p.Names) == 0:
		return "deleted"
	}
	return strings.Trim(fmt.Sprint(p.Names), "[]")
}

// play runs steps such as "1 put A", "2 mv A B", "1 rm A" and "meet" on two nodes. It returns the commit of each
// step that ends in "*".
func play(t *testing.T, sides []*side, script string) (marked []storage.Hash) {
	for i, step := range strings.Split(script, "; ") {
		if step == "meet" {
			give(t, sides[0], sides[1])
			give(t, sides[1], sides[0])
			continue
		}
		words := strings.Fields(strings.TrimSuffix(step, "*"))
		s, name := sides[words[0][0]-'1'].pages, page.Name(words[2])
		var c *storage.Commit
		switch words[1] {
		case "put":
			c = save(t, s, name, fmt.Sprintln("text", i))
		case "rm":
			c = remove(t, s, name)
		case "mv":
			c = move(t, s, name, page.Name(words[3]))
		}
		if strings.HasSuffix(step, "*") {
			marked = append(marked, c.Hash)
		}
		for _, h := range marked { // so that later answers build on earlier ones
			placeOf(t, s, h)
		}
	}
	return marked
}

func TestResolve(t *testing.T) {
	for name, c := range map[string]struct{ script, want string }{
		"edited":                 {"1 put A*; 1 put A*", "A, A"},
		"renamed twice":          {"1 put A*; 1 mv A B*; 1 put B; 1 mv B C", "C, C"},
		"renamed back":           {"1 put A*; 1 mv A B*; 1 mv B A*", "A, A, A"},
		"name reused":            {"1 put A*; 1 mv A B; 1 put A*; 1 mv A C; 1 put A*", "B, C, A"},
		"swapped":                {"1 put A*; 1 put B*; 1 mv A T; 1 mv B A; 1 mv T B", "B, A"},
		"deleted":                {"1 put A*; 1 rm A*", "deleted, deleted"},
		"deletion continued":     {"1 put A*; 1 rm A*; 1 put A; 1 mv A B", "B, B"},
		"renamed onto deletion":  {"1 put A*; 1 rm A*; 1 put B*; 1 mv B A; 1 mv A C", "deleted, deleted, C"},
		"not here":               {"2 put A*", "not here"},
		"renamed concurrently":   {"1 put A*; meet; 1 mv A B*; 2 mv A C; meet; 1 put A*", "B C, B, A"},
		"one of them deleted":    {"1 put A*; meet; 1 mv A B; 2 mv A C; meet; 1 rm B", "C"},
		"renamed and deleted":    {"1 put A*; meet; 1 mv A B; 2 rm A*; meet; 1 put A*", "B, B, A"},
		"created concurrently":   {"1 put A*; 2 put A*; meet; 1 put A; 1 mv A B", "B, B"},
		"one of them is deleted": {"1 put A*; 1 rm A; 2 put A*; meet", "A, A"},
		"one left before":        {"1 put A*; 1 mv A B; 2 put A*; meet; 1 put A; 1 mv A C", "B, C"},
		"edit missed a rename":   {"1 put A*; meet; 1 mv A B; 2 put A; 2 put A*; meet", "A B, A B"},
		"that conflict settled":  {"1 put A*; meet; 1 mv A B; 2 put A; 2 put A*; meet; 1 rm A*", "B, B, B"},
		"the old name kept":      {"1 put A*; meet; 1 mv A B; 1 put A*; 2 put A*; meet; 1 put A; 1 mv A C", "B, C, B"},
	} {
		t.Run(name, func(t *testing.T) {
			sides := newSides(t, 2)
			var got []string
			for _, h := range play(t, sides, c.script) {
				got = append(got, placeOf(t, sides[0].pages, h))
			}
			if strings.Join(got, ", ") != c.want {
				t.Errorf("got %q, want %s", got, c.want)
			}
		})
	}
}

// TestNodesAgreeOnPlaces: the answer depends neither on the order of arrival, nor on earlier questions.
func TestNodesAgreeOnPlaces(t *testing.T) {
	names := []page.Name{"A", "B", "C"}
	for seed := range testsize.Pick[uint64](t, 3, 20) {
		r, sides := rand.New(rand.NewPCG(seed, 0)), newSides(t, 3)
		var refs []storage.Hash
		for step := range 60 {
			s := sides[r.IntN(3)]
			from, to := read(t, s.pages, names[r.IntN(3)]), read(t, s.pages, names[r.IntN(3)])
			switch action := r.IntN(6); {
			case action < 2:
				give(t, sides[r.IntN(3)], s)
			case action == 2 && from.Live:
				refs = append(refs, remove(t, s.pages, from.Name).Hash)
			case page.CheckMove(from, to) == nil:
				refs = append(refs, move(t, s.pages, from.Name, to.Name).Hash)
			default:
				refs = append(refs, save(t, s.pages, from.Name, fmt.Sprintln(step)).Hash)
			}
			for _, h := range refs {
				placeOf(t, s.pages, h)
			}
		}
		meet(t, r, sides...)
		fresh := page.NewService(page.Config{Store: sides[0].store})
		for _, h := range refs {
			for i, s := range sides {
				if got, want := placeOf(t, s.pages, h), placeOf(t, fresh, h); got != want {
					t.Fatalf("seed %d: node %d has %s at %q, want %q", seed, i, h, got, want)
				}
			}
		}
	}
}

func TestEditStaysWithItsPage(t *testing.T) {
	for name, c := range map[string]struct{ script, want string }{
		"name reused":             {"1 put A*; 1 mv A B; 1 put A", "B"},
		"later name reused":       {"1 put A*; 1 mv A B; 1 mv B C; 1 put B", "C"},
		"renamed back":            {"1 put A*; 1 mv A B; 1 mv B A", "A"},
		"other page moved on":     {"1 put A*; 1 mv A B; 1 put A; 1 mv A C", "B"},
		"renamed and deleted":     {"1 put A*; 1 mv A B; 1 rm B; 1 put A", "conflict at B"},
		"renamed onto deletion":   {"1 put A*; 1 rm A; 1 put B; 1 mv B A", "conflict at A"},
		"that page moved on":      {"1 put A*; 1 rm A; 1 put B; 1 mv B A; 1 mv A C", "conflict at A"},
		"renamed to several":      {"1 put A*; meet; 1 mv A B; 2 mv A C; meet", "conflict at A"},
		"several, and name taken": {"1 put A*; meet; 1 mv A B; 2 mv A C; meet; 1 put A", "B"},
	} {
		t.Run(name, func(t *testing.T) {
			sides := newSides(t, 2)
			base := play(t, sides, c.script)
			saved, err := sides[0].pages.Save(t.Context(), page.Edit{Name: "A", Base: base, Text: []byte("text 0\n\nmore\n")})
			got := string(saved.Name)
			if conflict, ok := errors.AsType[*page.ConflictError](err); ok {
				got, err = "conflict at "+string(conflict.Name), nil
			}
			if err != nil || got != c.want {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
		})
	}
}

func TestRevertChangesOnlyItsPage(t *testing.T) {
	s, _ := newService(t)
	draft := save(t, s, "Minutes", "draft")
	move(t, s, "Minutes", "January")
	february := save(t, s, "Minutes", "February")
	for _, e := range []page.Edit{{Name: "Minutes", Base: []storage.Hash{february.Hash}}, {Name: "January", Mode: page.OnTop}} {
		save(t, s, "January", "final")
		saved, err := s.Revert(t.Context(), e, draft.Hash)
		if err != nil || saved.Name != "January" || text(t, s, "January") != "draft" || text(t, s, "Minutes") != "February" {
			t.Errorf("at %s: %+v, %v", e.Name, saved, err)
		}
	}
	if _, err := s.Revert(t.Context(), page.Edit{Name: "January", Mode: page.OnTop}, february.Hash); !errors.Is(err, page.ErrNoRevision) {
		t.Errorf("a revision of another page: %v", err)
	}
	remove(t, s, "Minutes")
	move(t, s, "January", "Minutes")
	_, err := s.Revert(t.Context(), page.Edit{Name: "Minutes", Mode: page.OnTop}, february.Hash)
	if !errors.As(err, new(*page.EditError)) || text(t, s, "Minutes") != "draft" {
		t.Errorf("a revision of the deleted page: %v", err)
	}
}

func TestRestoreMakesNoSecondPage(t *testing.T) {
	s, _ := newService(t)
	save(t, s, "A", "old")
	move(t, s, "A", "B")
	save(t, s, "B", "new")
	if _, err := s.Restore(t.Context(), page.Edit{Name: "A"}); !errors.Is(err, page.ErrPageExists) {
		t.Errorf("while it stands at B: %v", err)
	}
	remove(t, s, "B")
	saved, err := s.Restore(t.Context(), page.Edit{Name: "A"})
	if err != nil || saved.Name != "B" || text(t, s, "B") != "new" || s.IsLive("A") {
		t.Errorf("after its deletion: %+v, %v", saved, err)
	}
}

// counting is a store that counts how many commits are read.
type counting struct {
	*storage.Store
	reads atomic.Int64
}

func (s *counting) Commit(h storage.Hash) (*storage.Commit, error) {
	s.reads.Add(1)
	return s.Store.Commit(h)
}

func (s *counting) Revision(h storage.Hash) (storage.Revision, error) {
	s.reads.Add(1)
	return s.Store.Revision(h)
}

// longHistory renames Old to New and edits it many times. It returns the first commit and the last two.
func longHistory(t testing.TB, store *storage.Store, edits int) (first, base, head storage.Hash) {
	s := page.NewService(page.Config{Store: store})
	saved, err := s.Save(t.Context(), page.Edit{Name: "Old", Text: []byte("0\n")})
	must(t, err)
	drafts := make([]storage.Draft, edits)
	for i := range drafts {
		text := fmt.Appendf(nil, "%d\n\nmiddle\n\nend\n", i)
		drafts[i] = storage.Draft{Kind: storage.KindPage, Path: "New.md", Content: text, Author: storage.Ident{Name: "x"}}
		if i > 0 {
			drafts[i].After = []int{i - 1}
		}
	}
	drafts[0].Parents = []storage.Hash{move(t, s, "Old", "New").Hash}
	commits, err := store.Save(t.Context(), drafts...)
	must(t, err)
	return saved.Commit.Hash, commits[edits-2].Hash, commits[edits-1].Hash
}

func TestCostDoesNotGrowWithHistory(t *testing.T) {
	readsWith := func(edits int) (reads []int64) {
		store := &counting{Store: newSides(t, 1)[0].store}
		first, base, _ := longHistory(t, store.Store, edits)
		s := page.NewService(page.Config{Store: store})
		note := func() { reads = append(reads, store.reads.Swap(0)) }
		text := fmt.Appendf(nil, "%d\n\nmiddle\n\nEND\n", edits-2)
		_, err := s.Save(t.Context(), page.Edit{Name: "New", Base: []storage.Hash{base}, Text: text})
		must(t, err)
		note()
		placeOf(t, s, first)
		store.reads.Store(0) // the first question reads the history
		save(t, s, "New", "more")
		note()
		if placeOf(t, s, first) != "New" || s.RenamedTo("Old") != "New" {
			t.Error("the page is lost")
		}
		note()
		return reads
	}
	if short, long := readsWith(10), readsWith(1000); !slices.Equal(short, long) || long[1] > 0 {
		t.Errorf("a merged save, a plain one and two questions read %v commits with 10 edits, %v with 1,000", short, long)
	}
}

func BenchmarkResolve(b *testing.B) {
	for _, edits := range []int{10, 4000} {
		store, err := storage.Open(storage.Config{Dir: b.TempDir(), Name: "e1"})
		must(b, err)
		first, _, _ := longHistory(b, store, edits)
		b.Run(fmt.Sprint("first/", edits), func(b *testing.B) {
			for b.Loop() {
				placeOf(b, page.NewService(page.Config{Store: store}), first)
			}
		})
		b.Run(fmt.Sprint("again/", edits), func(b *testing.B) {
			s := page.NewService(page.Config{Store: store})
			placeOf(b, s, first)
			for b.Loop() {
				placeOf(b, s, first)
			}
		})
		must(b, store.Close())
	}
}

// A node that has lost commits saves the later ones again. Other nodes get only the copies, and a record that lists them.
func TestResolveFollowsAReissuedCommit(t *testing.T) {
	node := newSides(t, 1)[0]
	original, copied := storage.Hash{1}, save(t, node.pages, "A", "text\n").Hash
	move(t, node.pages, "A", "B")
	if got := placeOf(t, node.pages, original); got != "not here" {
		t.Fatalf("before the record, the original leads to %q, want no page", got)
	}

	value := fmt.Appendf(nil, `{"commits":[{"original":"%s","copy":"%s"}]}`, original, copied)
	content, err := (&format.Envelope{Key: original.String(), Clock: 1, Value: value}).Encode()
	must(t, err)
	_, err = node.store.Save(t.Context(), storage.Draft{
		Kind: storage.KindRecord, Path: format.RecordPath("reissue", original.String()), Content: content, Author: storage.Ident{Name: "e1"},
	})
	must(t, err)

	if got := placeOf(t, node.pages, original); got != "B" {
		t.Errorf("the original leads to %q, want B, where its copy has moved", got)
	}
}

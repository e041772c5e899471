package page

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/ancestry"
)

// A name holds several pages in turn. This file tells them apart, by the commits of that one name:
//
//   - A commit without parents begins a page. So does one whose parents hold no page any more.
//   - The deletion of a rename ends the stay of the pages that its parents hold.
//   - The arrival of a rename begins a stay, and ends that of the pages that its parents hold.
//   - Every other commit, a plain deletion too, holds the pages of its parents, except those that have left.
//
// What a commit holds depends only on its ancestors, so the order of arrival makes no difference.

// tenant is the stay of a page at one name.
type tenant struct {
	begin       storage.Hash    // its first commit
	from        *storage.Source // where a rename took it from, or nil
	ends        []end           // several if nodes ended it at the same time
	first, last uint64          // the lowest and highest arrival of its commits
}

func (t *tenant) stays() bool { return len(t.ends) == 0 }

// end is a commit that ends a stay.
type end struct {
	commit storage.Hash
	move   *rename // nil if another page was renamed onto the name
}

// rename is the two commits of a move.
type rename struct{ deletion, arrival *storage.Commit }

func (r *rename) compare(other *rename) int {
	a, b := r.deletion, other.deletion
	return cmp.Or(cmp.Compare(a.Generation, b.Generation), a.Hash.Compare(b.Hash))
}

// renames returns the moves that took some pages away, the earliest first.
func renames(pages []*tenant) (all []*rename) {
	for _, t := range pages {
		for _, e := range t.ends {
			if e.move != nil && !slices.Contains(all, e.move) {
				all = append(all, e.move)
			}
		}
	}
	slices.SortFunc(all, (*rename).compare)
	return all
}

// holding is the pages that a commit belongs to. There are several if they were created at the same time.
type holding struct {
	pages []*tenant
	left  bool // they have left with this commit or before it
}

func (h holding) equal(other holding) bool {
	return h.left == other.left && slices.Equal(h.pages, other.pages)
}

// stretch gives the holding of most commits from a generation on.
type stretch struct {
	generation uint64
	holding
}

// tenancy knows the holding of each commit of one name. Its size does not grow with edits.
type tenancy struct {
	mu sync.Mutex // guards the rest, and all tenants
	ledger
}

type ledger struct {
	heads      []storage.Hash // it covers these and their ancestors
	stretches  []stretch      // by generation
	generation uint64         // the highest
	odd        map[storage.Hash]holding
	moved      map[storage.Hash]departure // by the arrival of a rename away
	missing    []storage.Hash             // commits that it needed, and that this node has lost
}

// departure is a rename, and the pages that it took away.
type departure struct {
	*rename
	pages []*tenant
}

// readTenants calls use with the ledger of a path at its present heads. use must not keep it, and must not call
// readTenants. Only the first call for a path reads its whole history; later ones read the new commits.
func (s *Service) readTenants(path string, use func(*ledger, []storage.Head)) error {
	t, cached := s.tenancies.Get(path)
	if !cached {
		t = &tenancy{}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	heads, err := s.whole.Heads(path)
	if err != nil {
		return fmt.Errorf("read heads of %q: %w", path, err)
	}
	if slices.ContainsFunc(t.missing, s.holdsCommit) {
		t.ledger = ledger{}
	}
	if set := hashes(heads); !slices.Equal(set, t.heads) {
		if err := t.advance(s.whole, set); err != nil {
			t.ledger = ledger{}
			return fmt.Errorf("read history of %q: %w", path, err)
		}
		s.tenancies.Put(path, t, len(path)+t.size())
	}
	use(&t.ledger, heads)
	return nil
}

func (s *Service) holdsCommit(h storage.Hash) bool {
	_, err := s.whole.Commit(h)
	return err == nil
}

// size estimates the bytes of a ledger.
func (l *ledger) size() int {
	return 400 + 200*(len(l.stretches)+len(l.odd)) + 1200*len(l.moved)
}

// of returns the holding of a commit that the ledger covers.
func (l *ledger) of(h storage.Hash, generation uint64) holding {
	if held, found := l.odd[h]; found {
		return held
	}
	after, _ := slices.BinarySearchFunc(l.stretches, generation+1, func(s stretch, generation uint64) int {
		return cmp.Compare(s.generation, generation)
	})
	if after == 0 {
		return holding{}
	}
	return l.stretches[after-1].holding
}

// advance enters the commits up to new heads.
func (l *ledger) advance(store Store, heads []storage.Hash) error {
	news, err := ancestry.Since(store, heads, l.heads, math.MaxInt)
	if err != nil {
		return err
	}
	if !news.Descends { // a ban has taken commits away
		*l = ledger{}
		return l.advance(store, heads)
	}
	l.missing = append(l.missing, news.Missing...)
	for _, r := range slices.Backward(news.Revisions) {
		held, err := l.holdingOf(store, r.Commit)
		if err != nil {
			return err
		}
		l.enter(r, held)
	}
	l.heads = heads
	return nil
}

func (l *ledger) enter(r storage.Revision, held holding) {
	for _, t := range held.pages {
		t.first, t.last = min(cmp.Or(t.first, r.Arrival), r.Arrival), max(t.last, r.Arrival)
	}
	switch {
	case held.equal(l.of(r.Hash, r.Generation)):
	case r.Generation > l.generation:
		l.stretches = append(l.stretches, stretch{r.Generation, held})
	default:
		if l.odd == nil {
			l.odd = map[storage.Hash]holding{}
		}
		l.odd[r.Hash] = held
	}
	l.generation = max(l.generation, r.Generation)
}

// holdingOf applies the rules to a commit whose ancestors are entered, and notes the stays that it ends.
func (l *ledger) holdingOf(g Graph, c *storage.Commit) (holding, error) {
	held, err := l.inherited(g, c)
	if err != nil {
		return held, err
	}
	if c.Kind != storage.KindDelete {
		if c.From != nil {
			held.end(end{commit: c.Hash})
		}
		if c.From != nil || held.left || len(held.pages) == 0 {
			return holding{pages: []*tenant{{begin: c.Hash, from: c.From}}}, nil
		}
		return held, nil
	}
	move, err := renameOf(g, c)
	if errors.Is(err, storage.ErrNotFound) {
		l.missing = append(l.missing, c.Previous)
		return held, nil
	}
	if err != nil || move == nil {
		return held, err
	}
	held.end(end{c.Hash, move})
	if l.moved == nil {
		l.moved = map[storage.Hash]departure{}
	}
	l.moved[move.arrival.Hash] = departure{move, held.pages}
	return holding{pages: held.pages, left: true}, nil
}

func (h holding) end(e end) {
	if h.left {
		return
	}
	for _, t := range h.pages {
		t.ends = append(t.ends, e)
	}
}

// inherited returns what the parents of a commit hold together.
func (l *ledger) inherited(g Graph, c *storage.Commit) (holding, error) {
	if len(c.Parents) == 1 {
		return l.of(c.Parents[0], c.Generation-1), nil
	}
	var all, staying []*tenant
	for _, h := range c.Parents {
		parent, err := g.Commit(h)
		if errors.Is(err, storage.ErrNotFound) {
			continue
		}
		if err != nil {
			return holding{}, err
		}
		for _, t := range l.of(h, parent.Generation).pages {
			if !slices.Contains(all, t) {
				all = append(all, t)
			}
		}
	}
	for _, t := range all {
		left, err := t.leftBefore(g, c)
		if err != nil {
			return holding{}, err
		}
		if !left {
			staying = append(staying, t)
		}
	}
	if len(staying) == 0 {
		return holding{pages: all, left: true}, nil
	}
	return holding{pages: staying}, nil
}

// leftBefore reports whether an ancestor of c has ended the stay.
func (t *tenant) leftBefore(g Graph, c *storage.Commit) (bool, error) {
	var ends []storage.Hash
	for _, e := range t.ends {
		ends = append(ends, e.commit)
	}
	unseen, err := ancestry.NotAncestors(g, ends, c.Parents)
	if errors.Is(err, storage.ErrNotFound) { // this node has lost a commit between them
		return true, nil
	}
	return len(unseen) < len(ends), err
}

// renameOf returns the move that a deletion belongs to, or nil. A move saves the page under its new name just
// before it deletes the old one, so the two commits follow each other in their log.
func renameOf(g Graph, gone *storage.Commit) (*rename, error) {
	if gone.Kind != storage.KindDelete || gone.Previous.IsZero() {
		return nil, nil
	}
	c, err := g.Commit(gone.Previous)
	if err != nil {
		return nil, fmt.Errorf("read commit %s: %w", gone.Previous, err)
	}
	if c.From == nil || c.From.Path != gone.Path || !slices.Contains(gone.Parents, c.From.Commit) {
		return nil, nil
	}
	return &rename{gone, c}, nil
}

// maxLookBack is how many commits a save reads to see that its page was only edited. Then it asks the resolver.
const maxLookBack = 256

// onlyEditedSince reports whether a short look back from the heads shows nothing but edits since some commits of
// the same path. Their pages are then where they were, and a save need not read an old history to know it.
func (s *Service) onlyEditedSince(heads, older []storage.Hash) (bool, error) {
	found, err := ancestry.Since(s.whole, heads, older, maxLookBack)
	if err != nil || found.Truncated || !found.Descends {
		return false, err
	}
	return !slices.ContainsFunc(found.Revisions, func(r storage.Revision) bool {
		return r.Kind == storage.KindDelete || r.From != nil
	}), nil
}

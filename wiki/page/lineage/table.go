package lineage

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// table has the membership of each commit of one path. It is run-length encoded by generation, so it does not grow
// with edits: a page that was edited 4,000 times and then renamed takes two runs.
type table struct {
	heads      []storage.Hash              // it covers these and their ancestors
	runs       []run                       // by generation
	generation uint64                      // the highest
	exceptions map[storage.Hash]membership // concurrent commits that differ from the run of their generation
	departures map[storage.Hash]departure  // by the hash of the arrival under another path
	missing    []storage.Hash              // commits that it needed, and that this node has lost
	taken      int                         // entries of that field in all segments
}

// run gives the membership of the commits from a generation on.
type run struct {
	generation uint64
	membership
}

// departure is a rename away from the path, and the segments that it has ended.
type departure struct {
	*Rename
	segments []*segment
}

// size estimates the bytes of the table.
func (t *table) size() int {
	return 400 + 200*(len(t.runs)+len(t.exceptions)+t.taken) + 1200*len(t.departures)
}

// of returns the membership of a commit that the table covers.
func (t *table) of(h storage.Hash, generation uint64) membership {
	m, found := t.exceptions[h]
	if found {
		return m
	}
	after, _ := slices.BinarySearchFunc(t.runs, generation+1, func(r run, generation uint64) int {
		return cmp.Compare(r.generation, generation)
	})
	if after == 0 {
		return membership{}
	}
	return t.runs[after-1].membership
}

// advance adds the commits up to new heads.
func (t *table) advance(store Store, heads []storage.Hash) error {
	newer, err := ancestry.Since(store, heads, t.heads, math.MaxInt)
	if err != nil {
		return err
	}
	if !newer.Descends { // a ban has taken commits away
		*t = table{}
		return t.advance(store, heads)
	}
	t.missing = append(t.missing, newer.Missing...)
	for _, r := range slices.Backward(newer.Revisions) {
		m, err := t.applyRules(store, r.Commit)
		if err != nil {
			return err
		}
		if err := t.noteTaken(store, r.Commit, m); err != nil {
			return err
		}
		t.add(r, m)
	}
	t.heads = heads
	return nil
}

func (t *table) add(r storage.Revision, m membership) {
	for _, s := range m.segments {
		s.first = min(cmp.Or(s.first, r.Arrival), r.Arrival)
		s.last = max(s.last, r.Arrival)
		if r.Kind == storage.KindDelete && !m.ended {
			s.deleted = max(s.deleted, r.Generation)
		}
	}
	switch {
	case m.equal(t.of(r.Hash, r.Generation)):
	case r.Generation > t.generation:
		t.runs = append(t.runs, run{r.Generation, m})
	default:
		if t.exceptions == nil {
			t.exceptions = map[storage.Hash]membership{}
		}
		t.exceptions[r.Hash] = m
	}
	t.generation = max(t.generation, r.Generation)
}

// applyRules returns the membership of a commit whose ancestors are in the table, and notes the segments that it ends.
// The package comment has the rules.
func (t *table) applyRules(g ancestry.Commits, c *storage.Commit) (membership, error) {
	inherited, err := t.inherit(g, c)
	if err != nil {
		return membership{}, err
	}
	if c.Kind == storage.KindDelete {
		return t.applyDeletion(g, c, inherited)
	}
	if c.From != nil {
		inherited.end(segmentEnd{commit: c.Hash})
	}
	if c.From != nil || inherited.ended || len(inherited.segments) == 0 {
		return membership{segments: []*segment{{begin: c.Hash, from: c.From, isApart: beginsApart(c)}}}, nil
	}
	return inherited, nil
}

func (t *table) applyDeletion(g ancestry.Commits, c *storage.Commit, inherited membership) (membership, error) {
	rename, err := renameOf(g, c)
	if errors.Is(err, storage.ErrNotFound) {
		t.missing = append(t.missing, c.Previous)
		return inherited, nil
	}
	if err != nil {
		return inherited, err
	}
	if rename == nil && inherited.isApart() && editkind.Of(c) == editkind.Carry {
		return t.applyCarryOfApart(g, c, inherited)
	}
	if rename == nil {
		return t.applyPlainDeletion(g, c, inherited)
	}
	inherited.end(segmentEnd{c.Hash, rename})
	if t.departures == nil {
		t.departures = map[storage.Hash]departure{}
	}
	t.departures[rename.Arrival.Hash] = departure{rename, inherited.segments}
	return membership{segments: inherited.segments, ended: true}, nil
}

// applyPlainDeletion ends the segments of a page that is erased as a whole.
func (t *table) applyPlainDeletion(g ancestry.Commits, c *storage.Commit, inherited membership) (membership, error) {
	if !c.Erased {
		return inherited, nil
	}
	seen := map[storage.Hash]bool{}
	for queue := slices.Clone(c.Parents); len(queue) > 0; queue = queue[1:] {
		if seen[queue[0]] {
			continue
		}
		seen[queue[0]] = true
		before, err := g.Commit(queue[0])
		switch {
		case errors.Is(err, storage.ErrNotFound):
		case err != nil:
			return inherited, err
		case before.Path == c.Path && !t.of(before.Hash, before.Generation).overlaps(inherited): // of another page
		case !before.Erased:
			return inherited, nil
		case before.Path != c.Path: // the last revision under an earlier name stands for all
		case before.From != nil:
			queue = append(queue, before.From.Commit)
		default:
			queue = append(queue, before.Parents...)
		}
	}
	inherited.end(segmentEnd{commit: c.Hash})
	return membership{segments: inherited.segments, ended: true}, nil
}

// inherit returns the segments of a commit's parents: those that no ancestor has ended, or else all of them.
func (t *table) inherit(g ancestry.Commits, c *storage.Commit) (membership, error) {
	if len(c.Parents) == 1 {
		return t.of(c.Parents[0], c.Generation-1), nil
	}
	var all, continuing []*segment
	for _, h := range c.Parents {
		parent, err := g.Commit(h)
		if errors.Is(err, storage.ErrNotFound) {
			continue
		}
		if err != nil {
			return membership{}, err
		}
		for _, s := range t.of(h, parent.Generation).segments {
			if !slices.Contains(all, s) {
				all = append(all, s)
			}
		}
	}
	for _, s := range all {
		ended, err := s.endedBefore(g, c)
		if err != nil {
			return membership{}, err
		}
		if !ended {
			continuing = append(continuing, s)
		}
	}
	if len(continuing) == 0 {
		return membership{segments: all, ended: true}, nil
	}
	return membership{segments: continuing}, nil
}

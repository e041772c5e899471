package ancestry

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
)

// Revisions reads commits with their arrival numbers.
type Revisions interface {
	Revision(h storage.Hash) (storage.Revision, error)
}

// Newer is the commits that some heads know, and older commits do not.
type Newer struct {
	Revisions []storage.Revision // children before their parents
	Missing   []storage.Hash     // parents that this node has lost
	Descends  bool               // all the older commits are heads or their ancestors
	Truncated bool               // there are more
}

// numbered is a graph that remembers the arrivals of the commits that were read.
type numbered struct {
	Revisions
	arrivals map[storage.Hash]uint64
}

func (g numbered) Commit(h storage.Hash) (*storage.Commit, error) {
	r, err := g.Revision(h)
	g.arrivals[h] = r.Arrival
	return r.Commit, err
}

// Since returns at most limit commits of one path. It reads no further back than it must.
func Since(store Revisions, heads, older []storage.Hash, limit int) (Newer, error) {
	g := numbered{store, map[storage.Hash]uint64{}}
	w := newWalk(g)
	var found Newer
	mark := func(commits []storage.Hash, marks int) error {
		for _, h := range commits {
			err := w.mark(h, marks)
			if errors.Is(err, storage.ErrNotFound) {
				found.Missing = append(found.Missing, h)
			} else if err != nil {
				return err
			}
		}
		return nil
	}
	if err := mark(heads, reachA); err != nil {
		return found, err
	}
	if err := mark(older, stale); err != nil {
		return found, err
	}
	for steps := 0; w.fresh > 0 && steps < limit; steps++ {
		c, marks := w.next()
		if marks&stale == 0 {
			found.Revisions = append(found.Revisions, storage.Revision{Commit: c, Arrival: g.arrivals[c.Hash]})
		}
		if err := mark(c.Parents, marks); err != nil {
			return found, err
		}
	}
	found.Truncated = w.fresh > 0
	found.Descends = !slices.ContainsFunc(older, func(h storage.Hash) bool { return w.marks[h]&reachA == 0 })
	return found, nil
}

// Between returns at most limit commits that some heads know, and older commits do not, the latest first.
// Unlike [Since], it fails if one of them is lost.
func Between(g Commits, heads, older []storage.Hash, limit int) ([]*storage.Commit, error) {
	w := newWalk(g)
	for _, h := range heads {
		if err := w.mark(h, reachA); err != nil {
			return nil, err
		}
	}
	for _, h := range older {
		if err := w.mark(h, stale); err != nil {
			return nil, err
		}
	}
	var edits []*storage.Commit
	for w.fresh > 0 && len(edits) < limit {
		c, marks := w.next()
		if marks&stale == 0 {
			edits = append(edits, c)
		}
		for _, p := range c.Parents {
			if err := w.mark(p, marks); err != nil {
				return nil, err
			}
		}
	}
	return edits, nil
}

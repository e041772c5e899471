package page

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
)

// maxLookBack is how many commits a save reads to see that its page was only edited. Then it asks the resolver.
const maxLookBack = 256

// news is the commits that some heads know, and older commits do not.
type news struct {
	revisions []storage.Revision // children before their parents
	missing   []storage.Hash     // parents that this node has lost
	follow    bool               // all the older commits are heads or their ancestors
	cut       bool               // there are more
}

// numbered is a graph that remembers the arrivals of the commits that were read.
type numbered struct {
	Store
	arrivals map[storage.Hash]uint64
}

func (g numbered) Commit(h storage.Hash) (*storage.Commit, error) {
	r, err := g.Revision(h)
	g.arrivals[h] = r.Arrival
	return r.Commit, err
}

// commitsSince returns at most limit commits of one path. It reads no further back than it must.
func commitsSince(store Store, heads, older []storage.Hash, limit int) (news, error) {
	g := numbered{store, map[storage.Hash]uint64{}}
	w := newWalk(g)
	var found news
	mark := func(commits []storage.Hash, marks int) error {
		for _, h := range commits {
			err := w.mark(h, marks)
			if errors.Is(err, storage.ErrNotFound) {
				found.missing = append(found.missing, h)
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
			found.revisions = append(found.revisions, storage.Revision{Commit: c, Arrival: g.arrivals[c.Hash]})
		}
		if err := mark(c.Parents, marks); err != nil {
			return found, err
		}
	}
	found.cut = w.fresh > 0
	found.follow = !slices.ContainsFunc(older, func(h storage.Hash) bool { return w.marks[h]&reachA == 0 })
	return found, nil
}

// onlyEditedSince reports whether a short look back from the heads shows nothing but edits since some commits of
// the same path. Their pages are then where they were, and a save need not read an old history to know it.
func (s *Service) onlyEditedSince(heads, older []storage.Hash) (bool, error) {
	found, err := commitsSince(s.whole, heads, older, maxLookBack)
	if err != nil || found.cut || !found.follow {
		return false, err
	}
	return !slices.ContainsFunc(found.revisions, func(r storage.Revision) bool {
		return r.Kind == storage.KindDelete || r.From != nil
	}), nil
}

package lineage

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// A second version that is kept apart has no parents, because the merge rules would otherwise merge it. So it begins a
// segment, but no page: it belongs to the one beside which it was saved. If that has left the path meanwhile, the
// version is a late edit like any other.

func beginsApart(c *storage.Commit) bool { return len(c.Parents) == 0 && editkind.IsKeptApart(c) }

// isApart reports whether a commit belongs to second versions that nobody has joined with their page, or carried.
func (m membership) isApart() bool {
	return len(m.segments) > 0 && !slices.ContainsFunc(m.segments, func(s *segment) bool { return !s.isApart || !s.isOpen() })
}

// missedByApart returns the renames that the second versions among some heads have missed. There are none if a page
// stands under the path, or if several have left it: no commit says which of them was meant.
func (t *table) missedByApart(heads []storage.Head) []*Rename {
	var left membership
	for _, h := range heads {
		m := t.of(h.Hash, h.Generation)
		switch {
		case h.Kind == storage.KindPage && m.isApart():
		case m.hasOpen():
			return nil
		default:
			left.segments = append(left.segments, m.segments...)
		}
	}
	for _, d := range t.departures {
		if !left.overlaps(membership{segments: d.segments}) {
			return nil
		}
	}
	return left.renames()
}

// applyCarryOfApart is applyDeletion for a carry whose only open segments are those of second versions. If it clears
// their text away, they become a part of the page whose rename it also follows.
func (t *table) applyCarryOfApart(g ancestry.Commits, c *storage.Commit, apart membership) (membership, error) {
	var left membership
	clearsText := false
	for _, h := range c.Parents {
		parent, err := g.Commit(h)
		if errors.Is(err, storage.ErrNotFound) {
			continue
		}
		if err != nil {
			return apart, err
		}
		m := t.of(h, parent.Generation)
		clearsText = clearsText || parent.Kind == storage.KindPage && m.overlaps(apart)
		if m.ended {
			left.segments = append(left.segments, m.segments...)
		}
	}
	renames := left.renames()
	if !clearsText || len(renames) == 0 {
		return t.applyPlainDeletion(g, c, apart)
	}
	apart.end(segmentEnd{c.Hash, renames[0]})
	d := t.departures[renames[0].Arrival.Hash]
	d.segments = slices.Concat(d.segments, apart.segments)
	t.departures[renames[0].Arrival.Hash] = d
	return membership{segments: d.segments, ended: true}, nil
}

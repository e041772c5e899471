package page

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/lineage"
)

// Lineage is [Service.History] for the page that has a name, or had it last: it lists the revisions under all of
// that page's names, and none of other pages. Of a rename, it lists the commit under the new name. Revisions
// under a name that the caller may not read are left out. The name of a file begins with [FilesFolder].
func (s *Service) Lineage(name Name, before uint64, limit int) ([]storage.Revision, error) {
	path := PathOf(string(name))
	heads, err := s.store.Heads(path)
	if err != nil || len(heads) == 0 {
		return nil, err
	}
	isErased := s.areErased(heads) && !hasText(heads)
	extents, err := s.caches().lineage.Extents(path)
	if err != nil {
		return nil, err
	}
	limit = bound(limit)
	var all []storage.Revision
	for _, at := range extents {
		if len(all) == limit && at.Last < all[limit-1].Arrival {
			break
		}
		if isErased && at.Path != path { // its earlier names are gone with it
			continue
		}
		foreign, err := s.caches().lineage.OfOtherNames(at, extents)
		if err != nil {
			return nil, err
		}
		found, err := s.revisionsOf(at, foreign, before, limit)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
		slices.SortFunc(all, func(a, b storage.Revision) int { return cmp.Compare(b.Arrival, a.Arrival) })
		all = slices.CompactFunc(all, func(a, b storage.Revision) bool { return a.Hash == b.Hash })
		all = all[:min(len(all), limit)]
	}
	return all, nil
}

// revisionsOf returns about limit revisions of a segment that arrived before a number, or all that there are. It
// leaves out the foreign ones.
func (s *Service) revisionsOf(at lineage.Extent, foreign map[storage.Hash]bool, before uint64, limit int) (found []storage.Revision, err error) {
	if before == 0 || before > at.Last {
		before = at.Last + 1
	}
	for len(found) < limit && before > at.First {
		batch, err := s.store.History(at.Path, before, limit)
		if err != nil {
			return nil, fmt.Errorf("read history of %q: %w", at.Path, err)
		}
		if len(batch) == 0 {
			break
		}
		before = batch[len(batch)-1].Arrival
		own, err := s.caches().lineage.Select(at, batch)
		if err != nil {
			return nil, err
		}
		found = append(found, slices.DeleteFunc(own, func(r storage.Revision) bool { return foreign[r.Hash] })...)
	}
	return found, nil
}

// OwnParents returns the parents of a commit that belong to its page. The commit that clears a carried edit away also
// follows that edit, which belongs to another.
func (s *Service) OwnParents(c *storage.Commit) ([]storage.Hash, error) {
	if _, isPage := NameOfPath(c.Path); !isPage || c.From != nil || len(c.Parents) < 2 {
		return c.Parents, nil
	}
	return s.caches().lineage.Predecessors(c)
}

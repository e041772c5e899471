package lineage

import (
	"slices"

	"github.com/erwik/erwik/storage"
)

// nearHead is up to how many generations below a head a commit is checked by a look back, instead of by its path's
// table. A list of recent changes would otherwise read the whole history of each page in it.
const nearHead = 16

// IsLeftBehind reports whether c is an old revision of a page or file that renames have taken to a path for which
// isHidden holds. Only the last path counts, also if the page is deleted there. After concurrent renames, one hidden
// path is enough, and so are more renames than the index follows.
//
// A head is never left behind, because it is what its path shows now. Neither is the deletion of a rename, which tells
// the readers of the old path that the page has gone.
func (x *Index) IsLeftBehind(c *storage.Commit, isHidden func(path string) bool) (bool, error) {
	queue, err := x.renamesLeaving(c)
	if err != nil {
		return false, err
	}
	seen := map[storage.Hash]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		arrival := queue[0].Arrival
		if seen[arrival.Hash] {
			continue
		}
		seen[arrival.Hash] = true
		later, err := x.RenamesAfter(arrival)
		if err != nil {
			return false, err
		}
		if len(later) == 0 && isHidden(arrival.Path) || len(seen) > x.cfg.MaxRenames {
			return true, nil
		}
		queue = append(queue, later...)
	}
	return false, nil
}

// renamesLeaving returns the renames that have left c behind as an old revision under its path.
func (x *Index) renamesLeaving(c *storage.Commit) (renames []*Rename, err error) {
	heads, err := x.cfg.Store.Heads(c.Path)
	if err != nil {
		return nil, err
	}
	set := hashesOfHeads(heads)
	if slices.Contains(set, c.Hash) {
		return nil, nil
	}
	_, hasTable := x.tables.Get(c.Path)
	isFar := slices.ContainsFunc(heads, func(h storage.Head) bool { return h.Generation > c.Generation+nearHead })
	if !hasTable && !isFar {
		stayed, err := x.OnlyEditedSince(set, []storage.Hash{c.Hash})
		if err != nil || stayed {
			return nil, err
		}
	}
	err = x.withTable(c.Path, func(t *table, _ []storage.Head) {
		m := t.of(c.Hash, c.Generation)
		if !m.ended && !m.hasOpen() {
			renames = m.renames()
		}
	})
	return renames, err
}

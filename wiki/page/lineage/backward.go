package lineage

import (
	"cmp"
	"errors"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// This file goes back in time: which commits belong to the history of a page?

// Extent says where the commits of one segment lie.
type Extent struct {
	Path        string
	First, Last uint64 // their lowest and highest arrival number; commits of other pages may lie between
	begin       storage.Hash
	taken       []Taken
	renames     []*Rename // that have ended it
}

// Extents returns the whole lineage of the page that has a path, or had it last. The segment with the newest commit
// comes first.
func (x *Index) Extents(path string) ([]Extent, error) {
	type origin struct {
		from    *storage.Source
		arrival storage.Hash
	}
	var extents []Extent
	var origins []origin
	seen := map[storage.Hash]bool{}
	add := func(path string, segments []*segment) {
		for _, s := range segments {
			if seen[s.begin] {
				continue
			}
			seen[s.begin] = true
			extents = append(extents, Extent{path, s.first, s.last, s.begin, slices.Clone(s.taken), membership{segments: []*segment{s}}.renames()})
			if s.from != nil {
				origins = append(origins, origin{s.from, s.begin})
			}
		}
	}
	err := x.withTable(path, func(t *table, heads []storage.Head) {
		for _, h := range heads {
			add(path, t.of(h.Hash, h.Generation).segments)
		}
	})
	if err != nil {
		return nil, err
	}
	for ; len(origins) > 0 && len(extents) <= x.cfg.MaxRenames; origins = origins[1:] {
		o := origins[0]
		source, err := x.cfg.Store.Commit(o.from.Commit)
		if err != nil || source.Path != o.from.Path { // an import may name a revision that it lacks
			continue
		}
		err = x.withTable(source.Path, func(t *table, _ []storage.Head) {
			add(source.Path, t.departures[o.arrival].segments)
			add(source.Path, t.of(source.Hash, source.Generation).segments)
		})
		if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(extents, func(a, b Extent) int { return cmp.Compare(b.Last, a.Last) })
	return extents, nil
}

// OfOtherNames returns the commits in one of a page's extents that only its other names have got. There are some if
// nodes have edited the page, and then renamed it differently.
func (x *Index) OfOtherNames(extent Extent, all []Extent) (map[storage.Hash]bool, error) {
	var own, others []storage.Hash
	for _, r := range extent.renames {
		if slices.ContainsFunc(all, func(e Extent) bool { return e.begin == r.Arrival.Hash }) {
			own = append(own, r.Deletion.Hash)
		} else {
			others = append(others, r.Deletion.Hash)
		}
	}
	if len(own) == 0 || len(others) == 0 {
		return nil, nil
	}
	fork, err := ancestry.ForkOf(x.cfg.Store, own, others)
	if errors.Is(err, storage.ErrNotFound) { // this node has lost a commit, and cannot tell
		return nil, nil
	}
	foreign := map[storage.Hash]bool{}
	for _, c := range fork.OnlyB {
		foreign[c.Hash] = true
	}
	return foreign, err
}

// Select returns those of some revisions of an extent's path that are in its segment. The deletion of a rename is not.
func (x *Index) Select(extent Extent, revisions []storage.Revision) (selected []storage.Revision, err error) {
	isWanted := func(s *segment) bool { return s.begin == extent.begin }
	err = x.withTable(extent.Path, func(t *table, _ []storage.Head) {
		for _, r := range revisions {
			m := t.of(r.Hash, r.Generation)
			if !m.ended && slices.ContainsFunc(m.segments, isWanted) {
				selected = append(selected, r)
			}
		}
	})
	return selected, err
}

// Predecessors returns the commits of the same page that a commit was made on. They are under another path if it
// is the arrival of a rename, and there are none if it begins a page.
func (x *Index) Predecessors(c *storage.Commit) (before []storage.Hash, err error) {
	if c.From != nil {
		return x.beforeRename(c)
	}
	var parents []*storage.Commit
	for _, h := range c.Parents {
		parent, err := x.cfg.Store.Commit(h)
		if err == nil {
			parents = append(parents, parent)
		}
	}
	if c.Kind == storage.KindDelete && api.IsAutomaticMerge(c) { // it repeats a deletion, whose last text may be newer
		parents = slices.DeleteFunc(parents, func(p *storage.Commit) bool { return p.Kind != storage.KindDelete })
	}
	if len(parents) == 1 && parents[0].Kind != storage.KindDelete {
		return c.Parents, nil
	}
	err = x.withTable(c.Path, func(t *table, _ []storage.Head) {
		own := t.of(c.Hash, c.Generation)
		for _, parent := range parents {
			if t.of(parent.Hash, parent.Generation).overlaps(own) {
				before = append(before, parent.Hash)
			}
		}
	})
	return before, err
}

// beforeRename returns all heads that a page had when it was renamed. The arrival names only one of them.
func (x *Index) beforeRename(arrival *storage.Commit) ([]storage.Hash, error) {
	before := []storage.Hash{arrival.From.Commit}
	err := x.withTable(arrival.From.Path, func(t *table, _ []storage.Head) {
		d, found := t.departures[arrival.Hash]
		if found {
			before = d.Deletion.Parents
		}
	})
	return before, err
}

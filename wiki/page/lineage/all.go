package lineage

import (
	"cmp"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage"
)

// All returns all commits of the page that has a path, or had it when it was deleted, sorted. If the page has left
// the path, it returns where that is now. list gives the commits of a path, with the revoked ones.
func (x *Index) All(path string, list func(path string) ([]storage.Revision, error)) (all []storage.Hash, movedTo string, err error) {
	var own, ended []storage.Hash
	var renames []*Rename
	err = x.withTable(path, func(t *table, heads []storage.Head) {
		for _, h := range heads {
			m := t.of(h.Hash, h.Generation)
			if m.hasOpen() {
				own = append(own, h.Hash)
			} else if len(m.renames()) == 0 {
				ended = append(ended, h.Hash)
			}
			renames = append(renames, m.renames()...)
		}
	})
	if err != nil {
		return nil, "", err
	}
	if len(own) == 0 { // it may be erased already
		own = ended
	}
	if len(own) == 0 && len(renames) > 0 {
		movedTo, err = x.lastPath(renames)
		return nil, movedTo, err
	}
	c := collector{store: x.cfg.Store, list: list, paths: map[string]*wholePath{}, seen: map[*segment]bool{}, found: map[storage.Hash]bool{}}
	p, err := c.read(path)
	if err != nil {
		return nil, "", err
	}
	if len(own) == 0 { // all that it has are revoked
		own = slices.Collect(maps.Keys(p.revisions))
	}
	for _, h := range own {
		if err := c.addSegmentsOf(path, h); err != nil {
			return nil, "", err
		}
	}
	return slices.SortedFunc(maps.Keys(c.found), storage.Hash.Compare), "", nil
}

// lastPath follows the first of some renames, and those after it.
func (x *Index) lastPath(renames []*Rename) (path string, err error) {
	for moves := 0; err == nil && len(renames) > 0 && moves < x.cfg.MaxRenames; moves++ {
		path = renames[0].Arrival.Path
		renames, err = x.RenamesAfter(renames[0].Arrival)
	}
	return path, err
}

// collector is one call of [Index.All].
type collector struct {
	store Store
	list  func(path string) ([]storage.Revision, error)
	paths map[string]*wholePath
	seen  map[*segment]bool
	found map[storage.Hash]bool
}

// wholePath has a table that covers revoked commits too.
type wholePath struct {
	table
	revisions map[storage.Hash]storage.Revision
}

func (c *collector) read(path string) (*wholePath, error) {
	if p, known := c.paths[path]; known {
		return p, nil
	}
	revisions, err := c.list(path)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(revisions, func(a, b storage.Revision) int { return cmp.Compare(a.Generation, b.Generation) })
	p := &wholePath{revisions: map[storage.Hash]storage.Revision{}}
	for _, r := range revisions {
		m, err := p.applyRules(c.store, r.Commit)
		if err != nil {
			return nil, err
		}
		p.add(r, m)
		p.revisions[r.Hash] = r
	}
	c.paths[path] = p
	return p, nil
}

func (c *collector) addSegmentsOf(path string, h storage.Hash) error {
	p, err := c.read(path)
	if err != nil {
		return err
	}
	r, held := p.revisions[h]
	if !held { // an import may name a revision that it lacks
		return nil
	}
	for _, s := range p.of(h, r.Generation).segments {
		if err := c.addSegment(p, s); err != nil {
			return err
		}
	}
	return nil
}

func (c *collector) addSegment(p *wholePath, s *segment) error {
	if c.seen[s] {
		return nil
	}
	c.seen[s] = true
	for h, r := range p.revisions {
		if slices.Contains(p.of(h, r.Generation).segments, s) {
			c.found[h] = true
		}
	}
	for _, end := range s.ends {
		if end.rename == nil || !p.revisions[end.commit].Revoked {
			continue
		}
		if err := c.addRevokedRename(end.rename.Arrival); err != nil {
			return err
		}
	}
	if s.from == nil {
		return nil
	}
	before, err := c.read(s.from.Path)
	if err != nil {
		return err
	}
	if d, found := before.departures[s.begin]; found {
		return c.addSegmentsOf(s.from.Path, d.Deletion.Hash)
	}
	return c.addSegmentsOf(s.from.Path, s.from.Commit)
}

// addRevokedRename adds the commits under a name that a banned node gave the page, unless a page still stands on them.
func (c *collector) addRevokedRename(arrival *storage.Commit) error {
	p, err := c.read(arrival.Path)
	if err != nil {
		return err
	}
	begun := p.of(arrival.Hash, arrival.Generation)
	for h, r := range p.revisions {
		if !r.Revoked && p.of(h, r.Generation).overlaps(begun) {
			return nil
		}
	}
	return c.addSegmentsOf(arrival.Path, arrival.Hash)
}

package storage

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage/format"
)

// reissuePlan decides which commits are copied, in what order, and on which parents; see recovery_reissueindex.go.
type reissuePlan struct {
	s       *Store
	wanted  map[Hash]location
	heads   map[string][]Head // of the paths in the plan, before it
	copies  map[Hash]Hash     // by original; zero if it needs none
	parents map[Hash][]Hash   // the results of parentsOf
	copied  int
	// blocksLog says that a commit is in its log although its parent is detached. Earlier releases have allowed that.
	blocksLog bool
}

func (s *Store) newReissuePlan() *reissuePlan {
	return &reissuePlan{s: s, wanted: map[Hash]location{}, heads: map[string][]Head{}, copies: map[Hash]Hash{}, parents: map[Hash][]Hash{}}
}

// add plans a copy of a commit, unless it has one or does not count.
func (p *reissuePlan) add(h Hash) error {
	p.s.mu.Lock()
	isDone := p.s.recovery.reissues.isReissued(h)
	p.s.mu.Unlock()
	if isDone {
		return nil
	}
	where, err := p.s.db.readLocation(h)
	if err == nil && !where.invalid && !where.revoked {
		p.wanted[h] = where
	}
	return err
}

func (p *reissuePlan) addDetached() error {
	return p.s.db.scan([]byte{keyDetached}, func(key, _ []byte) error { // loadDetached has checked the keys
		return p.add(Hash(key[LogIDSize+8:]))
	})
}

func (p *reissuePlan) addAll() error {
	if err := p.addDetached(); err != nil {
		return err
	}
	for _, where := range slices.Collect(maps.Values(p.wanted)) {
		if err := p.addPath(where.path); err != nil {
			return err
		}
	}
	// A later record, such as a cancellation, has to name the copy of its erasure too.
	return p.s.RecordCommits(erasureRecords, func(r Revision, content []byte) error {
		named, err := p.s.db.erasuresNamedBy(Record{Commit: r.Commit, Content: content})
		if err != nil || len(named) == 0 {
			return err
		}
		return p.add(r.Hash)
	})
}

// addParents adds the path of a draft that has a detached parent.
func (p *reissuePlan) addParents(d Draft) error {
	for _, h := range d.Parents {
		c, err := p.s.db.readDetached(h)
		if err != nil {
			return err
		}
		if c != nil {
			return p.addPath(d.Path)
		}
	}
	return nil
}

// addPath adds the detached commits of a page or file, and of the paths that their renames lead to.
func (p *reissuePlan) addPath(path string) (err error) {
	if _, isAdded := p.heads[path]; isAdded || !format.ListedPath(path) {
		return nil
	}
	if p.heads[path], err = p.s.db.readHeads(path); err != nil {
		return err
	}
	all, err := p.s.Revisions(path)
	if err != nil {
		return err
	}
	detached := map[Hash]bool{}
	slices.SortFunc(all, newestGenerationFirst)
	for _, r := range all { // children first: the gap may be closing, and parents rejoin their logs before them
		if detached[r.Hash], err = p.s.db.isDetached(r.Commit); err != nil {
			return err
		}
	}
	for _, r := range all {
		if !detached[r.Hash] {
			p.blocksLog = p.blocksLog || slices.ContainsFunc(r.Parents, func(h Hash) bool { return detached[h] })
		} else if err := errors.Join(p.add(r.Hash), p.addRename(r.Commit)); err != nil {
			return err
		}
	}
	return nil
}

func newestGenerationFirst(a, b Revision) int { return cmp.Compare(b.Generation, a.Generation) }

// addRename adds the other path if c is part of a rename, whose two commits must follow each other in a log.
func (p *reissuePlan) addRename(c *Commit) error {
	if c.From != nil {
		return p.addPath(c.From.Path)
	}
	if c.Kind != KindDelete {
		return nil
	}
	previous, err := p.s.db.readDetached(c.Previous)
	if err != nil || previous == nil || previous.From == nil || previous.From.Path != c.Path {
		return err
	}
	return p.addPath(previous.Path)
}

// erasuresNamedBy returns the detached records of erasures whose hashes are strings in the JSON of another such record.
func (db *database) erasuresNamedBy(r Record) (named []Hash, err error) {
	if !strings.HasPrefix(r.Path, erasureRecords) {
		return nil, nil
	}
	for text := range strings.SplitSeq(string(r.Content), `"`) {
		h, err := ParseHash(text)
		if err != nil {
			continue
		}
		c, err := db.readDetached(h)
		if err != nil {
			return nil, err
		}
		if c != nil && strings.HasPrefix(c.Path, erasureRecords) {
			named = append(named, h)
		}
	}
	return named, nil
}

// ordered returns the commits by arrival, but erasures first, pages and files last, and each after those that it names.
func (p *reissuePlan) ordered() (queue []Hash, err error) {
	rank := func(path string) int {
		switch {
		case strings.HasPrefix(path, erasureRecords):
			return 0
		case !format.ListedPath(path):
			return 1
		}
		return 2
	}
	sorted := slices.SortedFunc(maps.Keys(p.wanted), func(a, b Hash) int {
		x, y := p.wanted[a], p.wanted[b]
		return cmp.Or(cmp.Compare(rank(x.path), rank(y.path)), cmp.Compare(x.arrival, y.arrival))
	})
	return p.enqueue(nil, sorted)
}

// enqueue moves commits from wanted to a queue.
func (p *reissuePlan) enqueue(queue, commits []Hash) ([]Hash, error) {
	for _, h := range commits {
		where, isWanted := p.wanted[h]
		if !isWanted {
			continue
		}
		delete(p.wanted, h)
		r, err := p.s.db.readRecord(where)
		if err != nil {
			return nil, err
		}
		named, err := p.s.db.erasuresNamedBy(r)
		if err != nil {
			return nil, err
		}
		if queue, err = p.enqueue(queue, append(named, r.Parents...)); err != nil {
			return nil, err
		}
		queue = append(queue, h)
	}
	return queue, nil
}

// copyOf returns the newest copy of a commit, or else the commit.
func (p *reissuePlan) copyOf(h Hash) Hash {
	h = p.s.recovery.reissues.lastCopy(h, math.MaxUint64)
	return cmp.Or(p.copies[h], h)
}

func (p *reissuePlan) sourceOf(from *Source) *Source {
	if from == nil || p.heads[from.Path] == nil {
		return from
	}
	return &Source{Path: from.Path, Commit: p.copyOf(from.Commit)}
}

// standIns replaces each detached commit by its copy, or else by the parents that a copy would have.
func (p *reissuePlan) standIns(commits []Hash) (all []Hash, err error) {
	for _, h := range commits {
		h = p.copyOf(h)
		c, err := p.s.db.readDetached(h)
		instead := []Hash{h}
		if c != nil {
			instead, err = p.parentsOf(c)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, instead...)
	}
	slices.SortFunc(all, Hash.Compare)
	return slices.Compact(all), nil
}

// parentsOf returns the parents for a copy of c.
func (p *reissuePlan) parentsOf(c *Commit) ([]Hash, error) {
	if known, found := p.parents[c.Hash]; found {
		return known, nil
	}
	p.parents[c.Hash] = nil // a wrong record could lead back here
	var held []Hash
	for _, h := range c.Parents {
		instead := []Hash{h}
		_, err := p.s.db.readLocation(h)
		if errors.Is(err, ErrNotFound) {
			instead, err = p.headsBeforeGap(c)
		}
		if err != nil {
			return nil, err
		}
		held = append(held, instead...)
	}
	all, err := p.standIns(held)
	p.parents[c.Hash] = all[:min(len(all), MaxParents)]
	return p.parents[c.Hash], err
}

// headsBeforeGap returns the commits that seem to be heads only because a parent of c is lost. An edit that has come later
// from another node stays concurrent. So does an erased one, whose erasure would take a new child for a late edit.
func (p *reissuePlan) headsBeforeGap(c *Commit) (older []Hash, err error) {
	where, err := p.s.db.readLocation(c.Hash)
	if err != nil {
		return nil, err
	}
	for _, head := range p.heads[c.Path] {
		r, err := p.s.Revision(head.Hash)
		if err != nil {
			return nil, err
		}
		wasSeen := r.Arrival < where.arrival || r.Log.Node == c.Log.Node
		if wasSeen && r.Generation+1 < c.Generation && !r.Erased {
			older = append(older, r.Hash)
		}
	}
	return older, nil
}

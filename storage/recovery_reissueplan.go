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

// reissuePlan is one run of reissuing, which saves copies of detached commits so that other nodes can get them. It
// decides which commits are copied, in what order, and on which parents, and then saves the copies. Like a tx, it lasts
// for one call, and uses the Store's write path. Whoever saves a plan holds reissues.writing from before filling it.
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

// newReissuePlan returns an empty plan for saving again those commits that other nodes cannot get, because damage has
// destroyed an ancestor. The plan's add methods choose the commits, and its save writes the copies.
func (s *Store) newReissuePlan() *reissuePlan {
	return &reissuePlan{s: s, wanted: map[Hash]location{}, heads: map[string][]Head{}, copies: map[Hash]Hash{}, parents: map[Hash][]Hash{}}
}

// add plans to save the stored commit h again, so that it no longer depends on a lost commit. It skips h if that has
// been done, or if h is malformed or hidden, as by a ban. It takes the write lock for a moment.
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

// addDetached plans a copy of every commit that other nodes cannot get because it follows a lost one, unless it is
// malformed, hidden by a ban or copied already. That suffices to count them; to save them, use addAll, which also reads
// the latest revisions of their pages.
func (p *reissuePlan) addDetached() error {
	return p.s.db.scan([]byte{keyDetached}, func(key, _ []byte) error { // loadDetached has checked the keys
		return p.add(Hash(key[LogIDSize+8:]))
	})
}

// addAll plans copies of the commits that cannot be replicated because they follow a lost one. Copies get new hashes.
// So if a request to erase content is copied, the records that refer to it by hash are copied and updated too.
// Otherwise a cancelled request, for example, would come back into force.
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

// addParents checks whether d, a commit about to be saved, has a parent that is stranded behind a lost commit, where
// other nodes cannot get it. If so, it plans copies of the stranded history of d.Path, on which d can build instead.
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

// addPath plans copies of those revisions of path that are detached, meaning that they cannot be replicated because
// they follow a lost commit. If one is a rename, the other path is added too. It records the path's latest revisions in
// p.heads. It sets p.blocksLog if a normal commit has a detached parent, which requires a repair. Paths already added,
// and those that are not pages or files, are ignored.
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

// newestGenerationFirst orders the revisions a and b by descending depth in their page's history. Sorting with it puts
// children before their parents, which the order in which they were stored does not guarantee after a repair.
func newestGenerationFirst(a, b Revision) int { return cmp.Compare(b.Generation, a.Generation) }

// addRename checks whether c, a commit to be saved again because it follows a lost one, is half of a rename, and if so
// plans copies for the other path too. A rename is a commit at the new path, directly followed in the log by a deletion
// at the old path, so both must be copied together.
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

// erasuresNamedBy finds the hashes in r that must be updated when commits are saved again after disk damage. Records
// about erasing content refer to each other by hash; a cancellation names its request, for example. If r is such a
// record, the result lists the records it names that follow a lost commit, and will therefore get new hashes. This
// package does not know their schema, so it tries every quoted string in r as a hash.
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

// ordered drains p.wanted, the commits to be saved again after disk damage, and returns them in the order in which to
// save them. Requests to erase content come first, then other records such as access rules, then pages and files. A
// neighbor thus gets restrictions before the content that they govern. Each group keeps its stored order, except that a
// commit always follows its parents and the erasure records that it names.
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

// enqueue moves commits from p.wanted, the set still to be saved again after the loss of an ancestor, to the end of
// queue, and returns the longer queue. It skips those that are not in the set. Before each commit it enqueues the
// commit's parents and the erasures that it names, because its copy needs the hashes of their copies.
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

// copyOf returns the newest hash under which the commit h was saved again after the loss of an ancestor, by this run or
// an earlier one, even if that copy is not durable yet. Without a copy it returns h.
func (p *reissuePlan) copyOf(h Hash) Hash {
	h = p.s.recovery.reissues.lastCopy(h, math.MaxUint64)
	return cmp.Or(p.copies[h], h)
}

// sourceOf translates the source of a rename, which is a page's old path and commit. If that commit was replaced by a
// copy after disk damage, the result names the copy. The argument is returned unchanged if it is nil, or if its path is
// not part of this plan.
func (p *reissuePlan) sourceOf(from *Source) *Source {
	if from == nil || p.heads[from.Path] == nil {
		return from
	}
	return &Source{Path: from.Path, Commit: p.copyOf(from.Commit)}
}

// standIns maps the intended parents of a new commit to parents that can be replicated, sorted and deduplicated. A
// parent that follows a commit lost to disk damage cannot be, so its copy is used instead. If it has no copy, as with
// an erased revision, the result of parentsOf takes its place. Parents unaffected by damage are kept.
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

// parentsOf returns at most MaxParents parents for a copy of the commit c, which is saved again because it follows a
// lost one. A copied parent is replaced by its copy, and a lost parent by the last revisions before the gap. For
// example, if B of the history A, B, C, D is lost, the copy of C gets the parent A, and the copy of D gets the copy of
// C. The result is kept for later calls.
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

// headsBeforeGap finds substitutes for a lost parent of c, so that c can be saved again without causing a false
// conflict. Losing a revision leaves its predecessor childless. So the result has the childless revisions of c.Path
// that are probably ancestors of c: those at least two generations older that either arrived before c or came from the
// same node.
//
// Erased revisions are excluded, because a new child would be mistaken for an edit of the erased text.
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

package storage

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

const metaRecheck = 'j' // this key below keyMeta exists while the effects of bans are not stored

// loadRevocations works out at startup which commits must be hidden, such as those that a node signed after it was
// banned. Usually they are flagged in the database already, and nothing is written. But a crash can come between
// storing a ban and storing the flags. In that case it rechecks all commits, or returns ErrDiskFull if the store is
// read-only.
func (s *Store) loadRevocations() error {
	if len(s.members.bans) == 0 && len(s.members.vouchers.bySigner) == 0 && !s.recovery.reissues.exist() {
		return nil
	}
	if s.members.hasMarkedBan() && !s.dir.hasJudgedMarkedBans() {
		return s.catchUpWithMarkedBans()
	}
	_, err := s.db.get([]byte{keyMeta, metaRecheck})
	if err == ErrNotFound {
		_, err = s.members.recompute()
		return err
	}
	if err != nil {
		return err
	}
	if s.dir.readOnly {
		return s.dir.needsSpace("a ban that a crash has interrupted")
	}
	return s.recheckAllCommits() // a crash interrupted this after the ban was stored
}

// catchUpWithMarkedBans corrects the flags in a directory before format 10, where marked bans counted as unmarked ones.
// The format is raised afterwards, so that the next start repeats this after a crash.
func (s *Store) catchUpWithMarkedBans() error {
	if s.dir.readOnly {
		return s.dir.needsSpace("a ban that an older release has misjudged")
	}
	return s.recheckAllCommits()
}

// recheckAllCommits decides anew for every commit whether it has to be hidden, as after the ban of its signer, corrects
// the affected pages, and waits until that is on the disk. Open uses it when the stored decisions may be outdated, as
// after a crash. It tells no watcher.
func (s *Store) recheckAllCommits() error {
	t, err := s.applyRevocations(true, nil)
	if err != nil {
		return err
	}
	return errors.Join(t.batch.SyncWait(), t.batch.Close())
}

// applyRevocations updates which commits are hidden, typically after a node was banned or unbanned. It also hides
// revisions that were replaced by copies after disk damage. It writes the changes in one batch, together with the new
// totals and the new heads (latest revisions) of the affected pages.
//
// Normally only nodes whose status has changed are rechecked; the flag all extends that to the others. The second
// argument lists extra paths whose heads must be recomputed. The caller holds the write lock, and must wait for the
// returned batch to sync and then close it.
func (s *Store) applyRevocations(all bool, also map[string]bool) (*tx, error) {
	old, err := s.members.recompute()
	if err != nil {
		return nil, err
	}
	logs := maps.Clone(s.logs.ends)
	for id := range s.logs.detached.logs {
		logs[id] = s.logs.ends[id]
	}
	t := s.begin()
	t.recheckAll = all
	paths := make(map[string]bool)
	maps.Copy(paths, also)
	t.changedCommits = make(map[uint64]bool)
	for id, l := range logs {
		if s.members.needsRecheck(id.Node, old, all) {
			err = t.recheckLog(id, l, paths)
		} else if s.logs.detached.logs[id] > 0 && s.recovery.reissues.exist() {
			err = t.hideReissued(id, paths)
		}
		if err != nil {
			return nil, errors.Join(err, t.batch.Close())
		}
	}
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		if err := t.recomputeHeads(path); err != nil {
			return nil, errors.Join(err, t.batch.Close())
		}
	}
	if err := t.batch.Delete([]byte{keyMeta, metaRecheck}, nil); err != nil {
		return nil, errors.Join(err, t.batch.Close())
	}
	return t, t.apply()
}

// recheckLog updates the hidden flag of every commit in one log (a node's chain of commits), typically after that node
// was banned or unbanned. This includes commits that follow a gap left by disk damage. l is the log's current state.
// Affected pages and files are added to paths, so that the caller can recompute their latest revisions.
func (t *tx) recheckLog(id LogID, l logState, paths map[string]bool) error {
	if l.number == 0 { // all its commits are detached
		return t.recheckDetached(id, paths)
	}
	err := t.s.db.scan(logKey(nil, l.number, 0)[:5], func(key, value []byte) error {
		at, err := parseLogIndex(value)
		if err != nil {
			return err
		}
		return t.recheckCommit(at, t.s.members.revoked(LogPlace{id, binary.BigEndian.Uint64(key)}), paths)
	})
	if err != nil || t.s.logs.detached.logs[id] == 0 {
		return err
	}
	return t.recheckDetached(id, paths)
}

// recheckCommit sets or clears a commit's revoked flag, which hides it, for example because its signer is banned. If
// the flag changes, it adjusts the commit total and adds the commit's page to paths, so that the caller recomputes the
// page's latest revisions. With t.recheckAll, it also adds the page of a commit that stays revoked. Malformed commits
// are never shown, so they affect neither the total nor paths.
func (t *tx) recheckCommit(at logIndex, revoked bool, paths map[string]bool) error {
	stored, err := t.s.db.get(arrivalKey(make([]byte, 0, 16), at.arrival))
	if err != nil {
		return fmt.Errorf("read arrival %d: %w", at.arrival, err)
	}
	a, err := parseArrival(stored)
	if err != nil {
		return err
	}
	if a.revoked == revoked {
		if t.recheckAll && revoked && !a.invalid {
			paths[a.path] = true
		}
		return nil
	}
	a.revoked = revoked
	t.changedCommits[at.arrival] = revoked
	var k, v [256]byte
	err = errors.Join(
		t.batch.Set(arrivalKey(k[:0], at.arrival), a.encode(v[:0]), nil),
		t.batch.Set(hashKey(k[:0], at.hash), location{at.arrival, a.invalid, revoked, a.path}.encode(v[:0]), nil))
	if a.invalid {
		return err
	}
	paths[a.path] = true
	switch {
	case !format.ListedPath(a.path):
	case revoked:
		t.counters.commits--
	default:
		t.counters.commits++
	}
	return err
}

// recomputeHeads recomputes the heads (latest revisions) of path from its whole history, and adds them to the batch.
// This is needed after a ban or unban has changed which commits are visible. A head is a visible commit with no visible
// descendant. For example, in the history A, B, C, hiding B and C makes A the head, but hiding only B leaves C the only
// head.
func (t *tx) recomputeHeads(path string) (err error) {
	it, err := newIterator(t.s.db, pageKey(nil, path, partEntry, 0), pageKey(nil, path, partEntry, ^uint64(0)))
	if err != nil {
		return t.s.db.wrapError(err)
	}
	defer func() { err = errors.Join(err, t.s.db.wrapError(it.Close())) }()
	old, err := t.headsOf(path)
	if err != nil {
		return err
	}
	type revision struct {
		*Commit
		arrival uint64
		revoked bool
	}
	var all []revision
	for ok := it.First(); ok; ok = it.Next() {
		arrival := binary.BigEndian.Uint64(it.Key()[len(it.Key())-8:])
		value, err := t.s.db.get(arrivalKey(make([]byte, 0, 16), arrival))
		if err != nil {
			return fmt.Errorf("read arrival %d: %w", arrival, err)
		}
		a, err := parseArrival(value)
		if err != nil {
			return err
		}
		if revoked, changed := t.changedCommits[arrival]; changed {
			a.revoked = revoked
		}
		if a.invalid {
			continue
		}
		c, err := format.ParseEntry(it.Value())
		if err != nil {
			return err
		}
		if !c.Kind.HasHeads() {
			return nil // commits of other kinds never share its path
		}
		c.Hash = a.hash
		all = append(all, revision{c, arrival, a.revoked})
	}
	// Children come first. After a repair, a parent may have arrived after its child.
	slices.SortFunc(all, func(a, b revision) int { return cmp.Compare(b.Generation, a.Generation) })
	var now []Head
	covered := make(map[Hash]bool)
	for _, c := range all {
		if !c.revoked && !covered[c.Hash] {
			content, err := t.s.db.readContent(location{arrival: c.arrival, path: path})
			if err != nil {
				return err
			}
			sum := c.SHA256
			if !c.Erased {
				sum = format.ContentSum(c.Kind, path, content)
			}
			now = append(now, Head{Hash: c.Hash, Kind: c.Kind, Generation: c.Generation, Arrival: c.arrival, Sum: [8]byte(sum[:8])})
		}
		if !c.revoked || covered[c.Hash] {
			for _, p := range c.Parents {
				covered[p] = true
			}
		}
	}
	return t.setHeads(path, old, now)
}

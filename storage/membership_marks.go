package storage

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
)

const metaRecheck = 'j' // this key below keyMeta exists while the effects of bans are not stored

// loadRevocations works out, when the store opens, which commits have to be hidden, such as those signed after a ban.
// Usually the database has flagged them already, and nothing is written. But a ban and these flags are two batches. If
// a crash came between them, all commits are checked again; a read-only store fails with ErrDiskFull then.
func (s *Store) loadRevocations() error {
	if len(s.members.bans) == 0 && len(s.members.vouchers.bySigner) == 0 && !s.recovery.reissues.exist() {
		return nil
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

// applyRevocations hides the commits that no longer count, as after a ban of their signer, and shows those that count
// again. It also hides revisions that a copy has replaced after disk damage. One batch stores that, with the new totals
// and the new heads (latest revisions) of the affected pages.
//
// It checks only the logs of nodes whose standing has changed, unless all is set. The heads of the paths in also are
// computed again in any case. The caller holds the write lock, and has to wait for the sync of the returned batch and
// close it.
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

// recheckLog decides anew which commits of the log id are hidden, as after a ban or unban of the node that wrote it.
// That includes commits stranded behind a lost one. l is the log's present state. The pages and files whose latest
// revisions must then be computed again are added to paths.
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

// recheckCommit stores whether the commit named by at is revoked, which means hidden, as by a ban of its signer. If
// that is a change, it adjusts the total of commits, and adds the commit's page to paths, so that the caller finds its
// latest revisions anew. With t.recheckAll, it also adds the page of a commit that stays revoked. Malformed commits,
// which are never shown, affect neither the total nor paths.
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

// recomputeHeads computes the heads of path from all its commits, and adds them to the batch. It is needed when commits
// were revoked or count again. A head is a commit that is neither invalid nor revoked, and has no such descendant. For
// example, in the history A, B, C, revoking B and C makes A the head, but revoking only B leaves C the only head.
func (t *tx) recomputeHeads(path string) (err error) {
	it, err := t.s.db.NewIter(&pebble.IterOptions{LowerBound: pageKey(nil, path, partEntry, 0), UpperBound: pageKey(nil, path, partEntry, ^uint64(0))})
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

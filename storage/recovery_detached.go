package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"

	"github.com/erwik/erwik/storage/format"
)

// A detached commit is visible, although a damaged file has lost its parent or an earlier
// entry of its log. The vector ends before it, so neighbors send the missing part.
// Then the commit rejoins its log. The children of a detached commit are detached too.

// detachedCommits counts the detached commits, which are stored and shown but are not in their logs, because damage has
// taken a parent or an earlier entry. With these counts, a store without such commits skips all lookups for them. The
// write lock guards the fields.
type detachedCommits struct {
	logs    map[LogID]int // number of them by log
	count   int           // number of all
	missing map[Hash]bool // missing parents of visible commits
}

// loadDetached loads the record of gaps that disk damage has left in the history, when the store opens. For each commit
// log it counts the stored commits that follow a lost one. It also reads the hashes of their lost parents. It returns
// ErrCorrupt for a malformed key, so later scans need not check these keys.
func (lt *logTable) loadDetached() error {
	lt.detached = detachedCommits{logs: make(map[LogID]int), missing: make(map[Hash]bool)}
	err := lt.db.scan([]byte{keyDetached}, func(key, _ []byte) error {
		if len(key) != LogIDSize+8+len(Hash{}) {
			return fmt.Errorf("%w: key of a detached commit has %d bytes", ErrCorrupt, len(key))
		}
		lt.detached.logs[format.LogIDFromBytes(key)]++
		lt.detached.count++
		return nil
	})
	if err != nil {
		return err
	}
	return lt.db.scan([]byte{keyMissingParent}, func(key, _ []byte) error {
		if len(key) != len(Hash{}) {
			return fmt.Errorf("%w: key of a missing parent has %d bytes", ErrCorrupt, len(key))
		}
		lt.detached.missing[Hash(key)] = true
		return nil
	})
}

// isDetached reports whether c is detached: stored here, but impossible to replicate because disk damage has destroyed
// a commit before it. c.Hash must be set. The result is false for a commit that is not stored.
func (db *database) isDetached(c *Commit) (bool, error) {
	_, err := db.get(detachedKey(nil, c.Log, c.Sequence, c.Hash))
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// readDetached returns the commit h, without its content, if it is detached: stored here, but impossible to replicate
// because disk damage has destroyed a commit before it. For any other hash it returns nil and no error.
func (db *database) readDetached(h Hash) (*Commit, error) {
	p, err := db.readLocation(h)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	c, err := db.readEntry(p)
	if err != nil {
		return nil, err
	}
	c.Hash = h
	if found, err := db.isDetached(c); !found {
		return nil, err
	}
	return c, nil
}

// checkAttached returns ErrNotFound if the stored commit h is stranded behind a commit lost to damage, taking this
// batch's changes into account. Callers thus treat such a parent like an absent one: other nodes cannot get it, so its
// child would block the child's whole log for them.
func (t *tx) checkAttached(h Hash) error {
	isDetached, isChanged := t.isDetached[h]
	if !isChanged && t.s.logs.detached.count > 0 {
		c, err := t.s.db.readDetached(h)
		if err != nil {
			return err
		}
		isDetached = c != nil
	}
	if isDetached {
		return ErrNotFound
	}
	return nil
}

// setDetached records whether the commit h is detached, meaning that it cannot be replicated because disk damage has
// destroyed a commit before it. Later commits in the same batch consult this record to check their parents, since the
// database shows the change only after the batch is applied.
func (t *tx) setDetached(h Hash, to bool) {
	if t.isDetached == nil {
		t.isDetached = make(map[Hash]bool)
	}
	t.isDetached[h] = to
}

// detachedArrival checks whether the received commit r is a duplicate of one that survived disk damage. Neighbors
// resend everything from the first lost commit on, including later commits that are still stored here. If r is one of
// those, detachedArrival returns its existing local serial number.
func (t *tx) detachedArrival(r Record) (arrival uint64, found bool, err error) {
	if t.s.logs.detached.logs[r.Log]-t.reattached[r.Log] <= 0 {
		return 0, false, nil
	}
	value, err := t.s.db.get(detachedKey(nil, r.Log, r.Sequence, r.Hash))
	if errors.Is(err, ErrNotFound) {
		return 0, false, nil
	}
	if err == nil && len(value) != 8 {
		err = fmt.Errorf("%w: entry of a detached commit has %d bytes", ErrCorrupt, len(value))
	}
	if err != nil {
		return 0, false, err
	}
	return binary.BigEndian.Uint64(value), true, nil
}

// extendLog appends the received commit r to its signer's commit log at the given position. Usually r is new, and is
// stored. But after disk damage, neighbors resend everything from the first lost commit on, so r may be stored already.
// In that case the stored commit is linked back into the log.
func (t *tx) extendLog(r Record, parents []commitInfo, at LogPlace) error {
	arrival, found, err := t.detachedArrival(r)
	if err != nil {
		return err
	}
	if found {
		return t.reattach(r, at, arrival)
	}
	return t.addReceived(r, parents, at)
}

// reattach links the stored commit r back into its signer's commit log at the given position, now that the commits
// before it, which disk damage destroyed, have been recovered. r keeps its local serial number (arrival) and its place
// in the page's history. Watchers are notified, because r can be replicated again. If r's stored revoked flag no longer
// fits this position, for example because r was hidden behind its copy, all commits are rechecked after this batch.
func (t *tx) reattach(r Record, at LogPlace, arrival uint64) error {
	heads, err := t.headsOf(r.Path)
	if err != nil {
		return err
	}
	l := t.advanceLog(r.Commit, at, arrival)
	if t.reattached == nil {
		t.reattached = make(map[LogID]int)
	}
	t.reattached[r.Log]++
	t.setDetached(r.Hash, false)
	t.rejoined = append(t.rejoined, r.Commit)
	p, err := t.s.db.readLocation(r.Hash)
	if err != nil {
		return err
	}
	if p.revoked != t.s.members.revoked(at) { // it belongs to another branch now, or was hidden behind its copy
		t.recheck, t.recheckAll = true, true
	}
	hidden := p.invalid || p.revoked || r.Kind == KindRecord && t.s.erased.covers(r.Commit)
	t.committed = append(t.committed, Committed{Commit: r.Commit, Content: r.Content, At: at, Arrival: arrival, Heads: heads, Hidden: hidden, MembersChanged: r.Kind.ChangesMembers()})
	t.noteRecheck(r.Commit)
	return errors.Join(
		t.batch.Set(logKey(nil, l.number, at.Sequence), logIndex{r.Hash, arrival}.encode(nil), nil),
		t.batch.Delete(detachedKey(nil, r.Log, r.Sequence, r.Hash), nil))
}

// advanceLog records in the transaction that c, at the given position, is now the last commit in its signer's commit
// log. It returns the log's new state. arrival is the local serial number of c. A log seen for the first time is
// assigned a short number for use in database keys. The caller writes the index entry for c.
func (t *tx) advanceLog(c *Commit, at LogPlace, arrival uint64) logState {
	l, found := t.logState(at.Log)
	if !found {
		t.lognum++
		l.number = t.lognum
	}
	l.sequence, l.tip = at.Sequence, c.Hash
	t.logs[at.Log] = l
	if t.logIndexes != nil {
		t.logIndexes[logIndexKey{l.number, at.Sequence}] = logIndex{c.Hash, arrival}
	}
	return l
}

// maxReattached is the number of detached commits that one batch reattaches.
const maxReattached = 1024

// reattachAll makes commits replicable again once the lost commits before them have been recovered. It links them back
// into their signers' commit logs, in as many synced batches as needed. Receive calls it, because newly received
// commits may have filled a gap left by disk damage. The caller must not hold the write lock.
func (s *Store) reattachAll() error {
	for {
		t, err := s.reattachBatch()
		if t == nil || err != nil {
			return err
		}
		if err := t.finish(); err != nil {
			return err
		}
	}
}

// reattachBatch applies one batch that puts up to maxReattached commits back into their logs, because the lost commits
// before them have returned. It also stores received commits that waited in memory for them. It returns nil if no
// commit is ready. Otherwise the caller calls finish on the result, which waits for the disk without the write lock.
func (s *Store) reattachBatch() (*tx, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.logs.detached.count == 0 {
		return nil, nil
	}
	if s.mu.failed != nil {
		return nil, s.mu.failed
	}
	t := s.begin()
	t.logIndexes = make(map[logIndexKey]logIndex)
	total, err := t.reattachReady()
	if err == nil && total > 0 {
		err = t.releasePending(&Received{})
	}
	if err != nil || total == 0 {
		return nil, errors.Join(err, t.batch.Close())
	}
	return t, t.apply()
}

// reattachReady puts commits that damage had stranded behind a gap back into their logs, if their predecessors and
// parents have returned. It adds at most maxReattached to the batch, and returns their number. It skips logs that have
// forked into rival versions; their commits are placed when a neighbor sends them again.
func (t *tx) reattachReady() (total int, err error) {
	for log, count := range t.s.logs.detached.logs {
		if t.branchesOf(log) != nil {
			continue // after a fork, commits are matched when they arrive again
		}
		for count > t.reattached[log] && total < maxReattached {
			l, _ := t.logState(log)
			r, arrival, err := t.nextDetached(log, l)
			if errors.Is(err, ErrNotFound) {
				break
			}
			if err != nil {
				return total, err
			}
			if err := t.reattach(r, LogPlace{log, l.sequence + 1}, arrival); err != nil {
				return total, err
			}
			total++
		}
	}
	return total, nil
}

// nextDetached finds the next commit to link back into a node's commit log after disk damage. The log ends at l, but
// later commits may have survived. nextDetached returns the survivor that directly follows l, and its local serial
// number.
//
// It returns ErrNotFound if there is none, or if one of its ancestors is still lost. It also does so if received
// commits are already queued to continue the log.
func (t *tx) nextDetached(log LogID, l logState) (r Record, arrival uint64, err error) {
	if len(t.s.mu.pending.logs[log]) > 0 {
		return r, 0, ErrNotFound
	}
	key := detachedKey(nil, log, l.sequence+1, Hash{})
	key = key[:len(key)-len(Hash{})]
	err = t.s.db.scan(key, func(rest, value []byte) error {
		if len(rest) != len(Hash{}) || len(value) != 8 || arrival != 0 {
			return nil
		}
		h := Hash(rest)
		p, err := t.s.db.readLocation(h)
		if err != nil {
			return err
		}
		if r, err = t.s.db.readRecord(p); err != nil {
			return err
		}
		if r.Hash = h; r.Previous == l.tip {
			arrival = binary.BigEndian.Uint64(value)
		}
		return nil
	})
	if err == nil && arrival == 0 {
		err = ErrNotFound
	}
	if err == nil {
		_, err = t.parentInfos(r.Commit)
	}
	return r, arrival, err
}

// addDetached stores a commit that a repair has salvaged but cannot link into its signer's commit log, usually because
// an earlier commit is lost. Local readers can see r, but it is not replicated. Its lost parents are recorded, so that
// they are not mistaken for the page's latest revision if they come back.
//
// r cannot be validated against a lost parent, so the flag invalid supplies the verdict from the damaged database.
func (t *tx) addDetached(r Record, invalid bool) error {
	var parents []commitInfo
	var missing []Hash
	for _, h := range r.Parents {
		m, err := t.readInfo(h, r.Path)
		if errors.Is(err, ErrNotFound) { // the damaged database has checked it
			m, err = commitInfo{location{path: r.Path, invalid: invalid}, r.Generation - 1, nil}, nil
			missing = append(missing, h)
		}
		if err != nil {
			return err
		}
		parents = append(parents, m)
	}
	if err := t.addCommit(r, parents, LogPlace{r.Log, r.Sequence}, behindGap); err != nil {
		return err
	}
	if t.detached == nil {
		t.detached, t.missingParents = make(map[LogID]int), make(map[Hash]bool)
	}
	t.detached[r.Log]++
	t.setDetached(r.Hash, true)
	for _, h := range missing {
		t.missingParents[h] = true
		if err := t.batch.Set(missingParentKey(nil, h), nil, nil); err != nil {
			return err
		}
	}
	return nil
}

// isMissingParent reports whether h is a lost commit that a stored commit names as its parent, taking this batch's
// changes into account. When such a commit arrives it must not become a head, because its child is here already.
func (t *tx) isMissingParent(h Hash) bool {
	return t.missingParents[h] || t.s.logs.detached.missing[h] && !t.arrivedParents[h]
}

// parentArrived takes c off the list of parents lost to disk damage, now that it has been received again. Normally c is
// not the latest revision of its page, because its children are here. But they may all be hidden, for example by a ban.
// So if the store may have hidden commits, the page's latest revisions are recomputed after this batch.
func (t *tx) parentArrived(c *Commit) error {
	h := c.Hash
	if len(t.s.members.revocations) > 0 || t.s.recovery.reissues.exist() { // a revoked commit may lie between it and its children
		if t.affectedPaths == nil {
			t.affectedPaths = make(map[string]bool)
		}
		t.affectedPaths[c.Path], t.recheck = true, true
	}
	if t.arrivedParents == nil {
		t.arrivedParents = make(map[Hash]bool)
	}
	t.arrivedParents[h] = true
	delete(t.missingParents, h)
	return t.batch.Delete(missingParentKey(nil, h), nil)
}

// applyDetached updates the in-memory record of gaps left by disk damage, once the batch is applied. It tracks which
// parents are lost, how many commits follow a gap, and which of those were replaced by copies. If a gap has now been
// filled, the replaced revisions after it are queued for a merge with their copies.
func (t *tx) applyDetached() {
	i := &t.s.logs.detached
	for log, n := range t.detached {
		i.logs[log] += n
		i.count += n
	}
	for log, n := range t.reattached {
		i.count -= n
		if i.logs[log] -= n; i.logs[log] <= 0 {
			delete(i.logs, log)
		}
	}
	maps.DeleteFunc(i.missing, func(h Hash, _ bool) bool { return t.arrivedParents[h] })
	maps.Copy(i.missing, t.missingParents)
	t.s.recovery.reissues.hasDetached.Store(i.count > 0)
	t.s.recovery.reissues.add(t.reissues)
	t.s.recovery.reissues.noteRejoined(t.rejoined)
}

// eachDetached iterates in order over the commits that follow a gap left by disk damage in the given commit log, and
// stops at the first error. The callback gets each commit's position, its hash and local serial number, and isCopied.
// That flag is set for a page or file revision that was replaced by a replicable copy, or was found to need none. The
// caller holds the write lock.
func (x *reissues) eachDetached(id LogID, visit func(where LogPlace, at logIndex, isCopied bool) error) error {
	prefix := detachedKey(nil, id, 0, Hash{})[:1+LogIDSize]
	return x.db.scan(prefix, func(key, value []byte) error {
		if len(key) != 8+len(Hash{}) || len(value) != 8 {
			return fmt.Errorf("%w: detached commit of %d and %d bytes", ErrCorrupt, len(key), len(value))
		}
		where, at := LogPlace{id, binary.BigEndian.Uint64(key)}, logIndex{Hash(key[8:]), binary.BigEndian.Uint64(value)}
		if !x.isReissued(at.hash) {
			return visit(where, at, false)
		}
		p, err := x.db.readLocation(at.hash)
		if err != nil {
			return err
		}
		return visit(where, at, format.ListedPath(p.path))
	})
}

// recheckDetached updates the hidden flags of the commits that follow a gap left by disk damage in the given commit
// log. Such a commit is hidden if it is revoked, as by a ban of its signer, or if it is a revision that a copy has
// replaced. Affected pages and files are added to paths, so that the caller can recompute their latest revisions.
func (t *tx) recheckDetached(id LogID, paths map[string]bool) error {
	return t.s.recovery.reissues.eachDetached(id, func(where LogPlace, at logIndex, isCopied bool) error {
		return t.recheckCommit(at, isCopied || t.s.members.revoked(where), paths)
	})
}

// hideReissued hides the revisions in the log id that are stranded behind a lost commit and were therefore saved again,
// so that a page does not show both an original and its copy. The pages and files whose latest revisions must then be
// computed again are added to paths.
func (t *tx) hideReissued(id LogID, paths map[string]bool) error {
	return t.s.recovery.reissues.eachDetached(id, func(_ LogPlace, at logIndex, isCopied bool) error {
		if !isCopied {
			return nil
		}
		return t.recheckCommit(at, true, paths)
	})
}

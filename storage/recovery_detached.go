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

// loadDetached counts, when the store opens, the commits of each log that are stranded because damage has destroyed an
// earlier one, and reads the hashes of the lost parents that they wait for. It returns ErrCorrupt for a malformed key,
// so later scans of these keys need no check.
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

// isDetached reports whether the commit c is stored outside its log, because damage has taken a commit before it.
// c.Hash must be set. The result is false for a commit that is not stored.
func (db *database) isDetached(c *Commit) (bool, error) {
	_, err := db.get(detachedKey(nil, c.Log, c.Sequence, c.Hash))
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// readDetached returns the commit h, without its content, if it is detached: kept outside its log because damage has
// destroyed a commit before it. It returns nil and no error if h is in its log, or is not stored at all.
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

// setDetached notes that the commit h cannot be sent to other nodes, because damage has destroyed a commit before it
// (to is true), or that this gap has closed (to is false). Later commits of the same batch need the note to check their
// parents, because the database shows the change only once the batch is applied.
func (t *tx) setDetached(h Hash, to bool) {
	if t.isDetached == nil {
		t.isDetached = make(map[Hash]bool)
	}
	t.isDetached[h] = to
}

// detachedArrival looks up whether the received commit r is stored already, stranded behind a commit that damage had
// destroyed. If so, it returns the local serial number under which r is stored. It reads the database only if the log
// of r has stranded commits.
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

// extendLog appends the received commit r to its signer's log, at the position at; parents describes the parents of r.
// r may be stored already, but outside the log, because damage had destroyed a commit before it. It then rejoins the
// log instead of being stored twice.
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

// reattach puts the stored commit r back into its log, at the position at, now that the commits before it, which damage
// had destroyed, are back. r keeps its local serial number, arrival, and its place in the page's history. Watchers are
// told of r, because it can now be sent to neighbors. If r now has to be hidden, or shown again, all commits are
// checked for that after this batch.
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

// advanceLog makes the commit c the end of its log in this batch, at the position at, and returns the log's new state.
// arrival is the serial number of c on this node. A log that is new here gets the short number that stands for it in
// database keys. The caller writes the key of the entry.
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

// reattachAll puts commits that were stranded behind lost ones back into their logs, as far as the lost ones have
// returned, in as many synced batches as that takes. Receive calls it after storing commits, which may have closed such
// a gap. The caller must not hold the write lock.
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

// nextDetached helps to mend log after damage has left stored commits stranded behind a gap. It returns the stranded
// commit that directly follows l, the log's present end, and the local serial number under which it is stored. It
// returns ErrNotFound if there is none, if a parent of that commit is still lost or stranded, or if commits from a
// neighbor already wait in memory to continue the log.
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

// addDetached stores the commit r during a repair although r cannot enter its log, as when its predecessor or a parent
// is lost. Readers will see r. Lost parents are listed, so that they do not pass for the page's latest revision when
// they come back. r cannot be checked against a lost parent, so invalid, which says whether the damaged database had
// found r malformed, stands in for that check.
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

// parentArrived takes the commit c, which has come back after its children, off the list of parents lost to damage. If
// the store may hide commits, as after a ban, it also has the latest revisions of c.Path computed again after this
// batch: the children may all be hidden, and c is the latest then.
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

// applyDetached updates, once the batch is applied, what the store keeps in memory about gaps left by damage: the lost
// parents, how many commits are stranded behind them, and which of those were saved again as copies. Copied commits
// whose gap has now closed are queued for a merge with their copies.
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

// eachDetached calls visit for each commit of the log id that is stranded behind a lost one, in the log's order, until
// visit fails. where is the commit's position in the log, and at has its hash and local serial number. isCopied is true
// for a revision of a page or file that has been saved again so that other nodes can get it. The caller holds the write
// lock.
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

// recheckDetached decides anew which to hide of the commits that damage has stranded behind a gap in the log id. A
// commit is hidden if it does not count, as after a ban of its signer, or if it is a revision that a copy has replaced.
// The pages and files whose latest revisions must then be computed again are added to paths.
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

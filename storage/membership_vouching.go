package storage

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/voucher"
)

// vouch makes history from a backup that was restored under a new key acceptable to other nodes, which refuse commits
// of unknown keys. It saves a voucher, a signed statement that the old keys' logs belong to the wiki, unless a member
// has done so before. On a full disk, vouch leaves the work to the next start.
//
// It runs in Open, so that the voucher precedes all edits in this node's new log. Behind an edit of a restored page it
// would never reach a neighbor: the edit would wait there for its parent, and the parent for the voucher.
func (s *Store) vouch() error {
	s.mu.Lock()
	tips, err := s.members.unvouchedTips(s.recovery.reissues.isReissued)
	s.mu.Unlock()
	if err != nil {
		return fmt.Errorf("find the logs to vouch for: %w", err)
	}
	if len(tips) > 0 {
		err = s.saveVouchers(tips)
	}
	if errors.Is(err, ErrDiskFull) {
		s.members.unsavedVoucher = err // the next start tries again
		return nil
	}
	if err != nil {
		return fmt.Errorf("vouch for the restored history: %w", err)
	}
	return s.catchUpWithVouchers()
}

// saveVouchers signs and saves this node's statement that the logs of a restored backup belong to the wiki, up to the
// commits in tips. A long list takes several commits, which are saved all or none.
func (s *Store) saveVouchers(tips []voucher.Tip) error {
	records, err := voucher.Encode(tips)
	if err != nil {
		return err
	}
	drafts := make([]Draft, len(records))
	for i, r := range records {
		drafts[i] = Draft{Kind: KindRecord, Path: r.Path, Content: r.Content, Author: Ident{Name: s.cfg.Name}, Message: "vouch for restored history\n"}
	}
	_, err = s.Save(context.Background(), drafts...)
	return err
}

// unvouchedTips returns the last commits of all stored logs whose writers were never let into this mesh, as after a
// restore under a new key. This node has to declare those logs genuine, or other nodes refuse them. The result is nil
// if that has been done for all of them.
//
// Commits that a ban in the old mesh had hidden are listed as such, so that they stay hidden. isReissued tells which
// commits are hidden only because a copy has replaced them after disk damage.
func (m *membership) unvouchedTips(isReissued func(Hash) bool) ([]voucher.Tip, error) {
	strangers := m.strangers()
	if len(strangers) == 0 {
		return nil, nil
	}
	var tips []voucher.Tip
	for _, id := range slices.SortedFunc(maps.Keys(m.logs.ends), LogID.Compare) {
		if !strangers[id.Node] {
			continue
		}
		own, err := m.logs.tipsOfLog(id)
		if err != nil {
			return nil, err
		}
		tips = append(tips, own...)
	}
	detached, err := m.detachedTips(strangers, isReissued)
	if err != nil {
		return nil, err
	}
	tips = append(tips, detached...)
	isUnvouched := func(tip voucher.Tip) bool {
		return !m.vouchers.covers(&Commit{Log: tip.Log, Sequence: tip.Sequence})
	}
	if !slices.ContainsFunc(tips, isUnvouched) {
		return nil, nil
	}
	return tips, nil
}

// strangers returns the nodes that have commits in this store although no chain of admissions leads to them from this
// node. After a restore under a new key, these are the nodes of the old mesh.
func (m *membership) strangers() map[NodeID]bool {
	owners := make(map[NodeID]bool)
	for id := range m.logs.ends {
		owners[id.Node] = true
	}
	for id := range m.logs.detached.logs {
		owners[id.Node] = true
	}
	maps.DeleteFunc(owners, func(node NodeID, _ bool) bool { return m.graph.accepted[node] })
	return owners
}

// tipsOfLog returns the commits that this node names when it declares the log id from a restored backup genuine: the
// last one that counts, and the very last one if a ban has hidden it. A log of 7 commits that a ban has cut after 5
// gives commit 5 as valid, and commit 7 as revoked.
func (lt *logTable) tipsOfLog(id LogID) ([]voucher.Tip, error) {
	l := lt.ends[id]
	valid, err := lt.markedEnd(l)
	if err != nil {
		return nil, err
	}
	b, forked := lt.branches[id]
	if !forked {
		b = branch{of: id}
	}
	var tips []voucher.Tip
	if valid > 0 {
		at, err := lt.db.readLogIndex(l.number, valid)
		if err != nil {
			return nil, err
		}
		tips = append(tips, voucher.Tip{Log: b.of, Sequence: b.start + valid, Hash: at.hash})
	}
	if valid < l.sequence {
		tips = append(tips, voucher.Tip{Log: b.of, Sequence: b.start + l.sequence, Hash: l.tip, Revoked: true})
	}
	return tips, nil
}

// markedEnd returns the position of the last commit in the log l that the database has not flagged as revoked (hidden,
// as by a ban), or 0 if there is none. Revoked commits always form the end of a log, so a binary search finds it.
func (lt *logTable) markedEnd(l logState) (uint64, error) {
	valid, revoked := uint64(0), l.sequence+1
	for probe := l.sequence; valid+1 < revoked; probe = valid + (revoked-valid)/2 { // mostly the last one is valid
		at, err := lt.db.readLogIndex(l.number, probe)
		if err != nil {
			return 0, err
		}
		where, err := lt.db.readLocation(at.hash)
		if err != nil {
			return 0, err
		}
		if where.revoked {
			revoked = probe
		} else {
			valid = probe
		}
	}
	return valid, nil
}

// detachedTips lists commits of a restored backup that are stranded behind a lost one, so that this node can declare
// them genuine along with the intact logs; otherwise they would be hidden. For the logs of the nodes in owners, it
// returns the last commit of each run of valid commits, and of each run that a ban has hidden. A commit for which
// isReissued is true counts as valid, because it is hidden only to show a copy instead.
func (m *membership) detachedTips(owners map[NodeID]bool, isReissued func(Hash) bool) ([]voucher.Tip, error) {
	var tips []voucher.Tip
	err := m.db.scan([]byte{keyDetached}, func(key, _ []byte) error { // loadDetached has checked the keys
		tip := voucher.Tip{Log: format.LogIDFromBytes(key), Sequence: binary.BigEndian.Uint64(key[LogIDSize:]), Hash: Hash(key[LogIDSize+8:])}
		if !owners[tip.Log.Node] {
			return nil
		}
		where, err := m.db.readLocation(tip.Hash)
		if err != nil {
			return err
		}
		tip.Revoked = where.revoked && !isReissued(tip.Hash)
		last := len(tips) - 1
		if last >= 0 && tips[last].Log == tip.Log && tips[last].Revoked == tip.Revoked {
			tips = tips[:last] // the keys ascend
		}
		tips = append(tips, tip)
		return nil
	})
	return tips, err
}

// catchUpWithVouchers corrects, while the store opens, which commits from a restored backup are hidden. That depends on
// the statements by which members vouch for them, and an older release may have stored such a statement, or the ban of
// its signer, without acting on it. A read-only store is left as it is.
func (s *Store) catchUpWithVouchers() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	outdated, err := s.members.marksAreOutdated()
	if err != nil || !outdated || s.dir.readOnly {
		return err
	}
	err = s.recheckAllCommits()
	s.pub.init(s.mu.counters, s.logs) // nothing watches yet
	return err
}

// marksAreOutdated reports whether the database hides other commits from a restored backup than it should. That happens
// after the store was used by an older release, which ignores how far members have vouched for such history.
func (m *membership) marksAreOutdated() (bool, error) {
	vouched := make(map[NodeID]bool)
	for log := range m.vouchers.byLog {
		vouched[log.Node] = true
	}
	for id, l := range m.logs.ends {
		if !vouched[id.Node] {
			continue
		}
		marked, err := m.logs.markedEnd(l)
		if err != nil {
			return false, err
		}
		want := l.sequence
		if v, revoked := m.revocations[id.Node]; revoked {
			want = min(want, v.upTo[id])
		}
		if marked != want {
			return true, nil
		}
	}
	return false, nil
}

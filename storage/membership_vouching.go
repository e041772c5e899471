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

// vouch lets history replicate after a backup was restored under a new node key. Other nodes would refuse that history,
// because they do not know the old keys that signed it. So vouch saves a voucher, a signed statement that the history
// is genuine, unless one exists. On a full disk it leaves this to the next start.
//
// It must run in Open, before any edit, because neighbors apply this node's commits in order. An earlier edit would
// wait forever for its restored parent, and would block the voucher that the parent needs.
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

// saveVouchers signs and saves this node's statement that the history restored from a backup is genuine, so that other
// nodes accept it despite its unknown signers. tips lists the last commits that the statement covers. A long list is
// split over several commits, which are saved atomically.
func (s *Store) saveVouchers(tips []voucher.Tip) error {
	drafts, err := s.voucherDrafts(tips)
	if err != nil {
		return err
	}
	_, err = s.Save(context.Background(), drafts...)
	return err
}

// voucherDrafts returns the records that vouch for tips. Without tips there are none.
func (s *Store) voucherDrafts(tips []voucher.Tip) ([]Draft, error) {
	records, err := voucher.Encode(tips)
	if err != nil {
		return nil, err
	}
	drafts := make([]Draft, len(records))
	for i, r := range records {
		drafts[i] = Draft{Kind: KindRecord, Path: r.Path, Content: r.Content, Author: Ident{Name: s.cfg.Name}, Message: "vouch for restored history\n"}
	}
	return drafts, nil
}

// unvouchedTips returns what this node has to approve after restoring a backup under a new key. Other nodes refuse
// commits signed by the old keys until a member declares them genuine. The result has the last commits of each chain
// that those keys signed, or is nil if all are approved already.
//
// Commits that a ban had hidden are flagged, so that they stay hidden. The callback isReissued identifies commits that
// are hidden for a different reason: a copy replaced them after disk damage.
func (m *membership) unvouchedTips(isReissued func(Hash) bool) ([]voucher.Tip, error) {
	strangers := m.strangers()
	if len(strangers) == 0 {
		return nil, nil
	}
	tips, err := m.tipsOf(strangers, isReissued)
	isUnvouched := func(tip voucher.Tip) bool {
		return !m.vouchers.covers(&Commit{Log: tip.Log, Sequence: tip.Sequence})
	}
	if err != nil || !slices.ContainsFunc(tips, isUnvouched) {
		return nil, err
	}
	return tips, nil
}

// tipsOf returns the tips that say which stored commits of the given nodes count here now.
func (m *membership) tipsOf(owners map[NodeID]bool, isReissued func(Hash) bool) ([]voucher.Tip, error) {
	var tips []voucher.Tip
	for _, id := range slices.SortedFunc(maps.Keys(m.logs.ends), LogID.Compare) {
		if !owners[id.Node] {
			continue
		}
		own, err := m.logs.tipsOfLog(id)
		if err != nil {
			return nil, err
		}
		tips = append(tips, own...)
	}
	detached, err := m.detachedTips(owners, isReissued)
	return append(tips, detached...), err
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

// tipsOfLog summarizes a log (a node's chain of commits) from a restored backup, for the signed statement that declares
// it genuine. It returns the last visible commit, if any, and also the final commit if a ban has hidden it. For
// example, if a ban hides the last 2 of 7 commits, it returns commit 5 as valid and commit 7 as revoked.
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

// markedEnd returns the sequence number of the last commit in l, a node's commit log, that is not flagged as revoked in
// the database, or 0 if there is none. A ban revokes everything after some point in the log, so a binary search is
// enough.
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

// detachedTips is the counterpart of tipsOfLog for commits that follow a gap left by disk damage. After a restore under
// a new key, this node must declare those commits genuine too, or they would be hidden.
//
// It divides such commits of the given nodes into runs that are either all valid or all hidden by a ban, and returns
// the last commit of each run. A commit for which isReissued returns true is treated as valid, because it is hidden
// only in favor of a copy.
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

// catchUpWithVouchers corrects the hidden flags of restored commits at startup. Commits restored from a backup under a
// new key are shown only if an unbanned member has approved them in a signed statement, a voucher. An older release may
// have stored a voucher, or a ban of its signer, without updating the flags. A read-only store is left as it is.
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

// marksAreOutdated reports whether any restored commit has the wrong hidden flag in the database. After a backup is
// restored under a new node key, the old keys are not members, so their commits should be visible only if a member has
// signed an approval of them. Older releases store these approvals without acting on them, which leaves the flags
// stale.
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

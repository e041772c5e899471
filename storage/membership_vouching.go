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

// vouch saves a voucher for the logs that this store holds although no member has admitted their owners or vouched for
// them. Such logs come from a backup that was restored under a new key; without a voucher, other nodes would refuse
// them. On a full disk, vouch leaves the work to the next start.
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

// saveVouchers signs and saves records in which this node vouches for logs up to tips. A long list takes several
// records, which are saved all or none.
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

// unvouchedTips returns the tips that this node has to vouch for: the ends of all stored logs whose owners were never
// admitted here. It returns nil if existing vouchers cover every one of them.
//
// The tips say what this store shows. A commit that a ban in the old mesh had revoked still has that mark, and is
// vouched for as revoked. isReissued tells which commits have the mark only because a copy has replaced them.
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

// tipsOfLog describes the log or branch id for a voucher, in up to two tips: its last commit that counts, and its very
// last commit if that is revoked. A log of 7 commits that a ban has cut after 5 gives a valid tip at 5, and a revoked
// tip at 7.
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

// markedEnd returns the last sequence of the log or branch l whose commit is not marked as revoked in the database, or
// 0 if all are. Revoked commits always form the end of a log, so a binary search finds it.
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

// detachedTips returns voucher tips for the detached commits of the nodes in owners: one for the last commit of each
// run of valid, or of revoked, commits in a log. Detached commits lie behind the end of their log, so without tips of
// their own the voucher would revoke them. A commit for which isReissued is true counts as valid, because it is marked
// as revoked only to show its copy instead.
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

// catchUpWithVouchers corrects the "revoked" marks of commits while the store opens, if they disagree with the
// vouchers. They do if a release that ignores vouchers has stored a voucher, or the ban of a voucher's signer. A
// read-only store is left as it is.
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

// marksAreOutdated reports whether, in any log of a vouched node, the commits that the database marks as revoked differ
// from those that bans and vouchers revoke now. That happens after a release that ignores vouchers has used the store.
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

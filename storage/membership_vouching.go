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

// vouch saves a voucher for the logs that this store holds although no member has admitted their owners or vouched
// for them. Such logs come from a backup that was restored under a new key, by this release or an earlier one.
//
// It runs in Open, so the voucher comes before all edits of its log. A neighbor could not store it behind an edit
// whose parent it has yet to vouch for.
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

// unvouchedTips returns the tips of all logs of strangers, if a voucher is missing for any of them. They say what this
// store shows: a commit that a ban had revoked still has that mark, although the ban has no effect here.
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

// strangers returns the owners of logs whom no admission has made known to this mesh. The caller holds mu.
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

// tipsOfLog returns the last valid commit of a log or branch, and its last commit if that is revoked.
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

// markedEnd returns the last sequence of a log or branch whose commit is not marked as revoked. All before it are not
// marked either.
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

// detachedTips is tipsOfLog for the commits behind the gaps of a repair. Without a tip, they would be revoked.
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

// catchUpWithVouchers marks commits anew if a release that ignores vouchers has stored some, or a ban of their signer.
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

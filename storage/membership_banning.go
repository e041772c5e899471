package storage

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/voucher"
)

// This file writes bans. membership_judge.go says what they do.

// markReason says whether a ban has to be marked. A higher value is a stronger reason.
type markReason int

const (
	// markUseless means that an unmarked ban does the same.
	markUseless markReason = iota
	// markUseful means that an unmarked ban would count here, but lose a duel on other nodes, or leave bans of its
	// target in force.
	markUseful
	// markNeeded means that an unmarked ban would be void here, because it names a sponsor.
	markNeeded
)

// PlanBans says what [Store.Ban] would do, and saves nothing.
func (s *Store) PlanBans(targets ...BanTarget) (BanPlan, error) {
	p, err := s.planBans(s.withPresentEnds(targets), markUseful)
	if err != nil {
		return BanPlan{}, err
	}
	return p.BanPlan, nil
}

// Ban removes nodes from the mesh, in one batch. Every node that applies a ban hides the target's commits after the
// ban's cut-off. A ban is marked if that makes it stronger. Ban returns ErrInvalid for the local node.
//
// It signs a ban even if another node's is in force, so that this node does not depend on that one. Such a ban, and one
// that repeats a fallen ban, keeps the earlier cut-off. Any other keeps the commits that are in this store now, and the
// restored history that counts here only by its target's vouchers.
func (s *Store) Ban(ctx context.Context, targets ...BanTarget) error {
	return s.saveBans(ctx, s.withPresentEnds(targets), markUseful)
}

// withPresentEnds returns bans that keep all that the store has of the targets.
func (s *Store) withPresentEnds(targets []BanTarget) (texts []format.Ban) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range targets {
		texts = append(texts, format.Ban{Node: t.Node, Name: t.Name, Ends: s.logs.logEnds(t.Node)})
	}
	return texts
}

func (s *Store) saveBans(ctx context.Context, texts []format.Ban, markFrom markReason) error {
	p, err := s.planBans(texts, markFrom)
	if err != nil || len(p.added) == 0 {
		return err
	}
	drafts, err := s.voucherDrafts(p.tips)
	if err != nil {
		return err
	}
	for _, b := range p.added {
		drafts = append(drafts, Draft{
			Kind: KindBan, Path: format.BanPath(b.Node), Content: b.Encode(),
			Author: Ident{Name: s.cfg.Name}, Message: banMessage(b.Node, b.isMarked),
		})
	}
	if _, err := s.Save(ctx, drafts...); err != nil {
		return fmt.Errorf("save bans: %w", err)
	}
	return nil
}

// repeatBan saves a ban that damage has destroyed, unless a stored ban of its node is in force. No operator has asked
// for a stronger one, so it is marked only if it would be void otherwise.
func (s *Store) repeatBan(ctx context.Context, text format.Ban) error {
	s.mu.Lock()
	isBanned := s.members.revocations[text.Node].banned
	s.mu.Unlock()
	if isBanned {
		return nil
	}
	return s.saveBans(ctx, []format.Ban{text}, markNeeded)
}

// banPlan is what one command saves.
type banPlan struct {
	BanPlan
	tips  []voucher.Tip // to vouch for
	added []ban         // in the order of saving; their commits only stand in for the real ones
}

func (s *Store) planBans(texts []format.Ban, markFrom markReason) (*banPlan, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	defer s.mu.Unlock()
	m, p := s.members, &banPlan{}
	repeated, fresh, err := m.keepEarlierEnds(texts)
	if err != nil {
		return nil, err
	}
	// Repeated bans come first, so that no node holds a new ban without those that it would undo.
	for _, text := range slices.Concat(repeated, fresh) {
		if err := m.addToPlan(p, text, markFrom); err != nil {
			return nil, err
		}
	}
	after, err := m.judgeAs(m.self, slices.Concat(m.bans, p.added)).decide()
	if err != nil {
		return nil, err
	}
	p.Readmitted = slices.DeleteFunc(m.banned(), func(node NodeID) bool { return !after.isMember(node) })
	if len(fresh) > 0 { // whoever has set an earlier cut-off has also decided about the vouchers
		p.tips, err = m.endangeredTips(after, s.recovery.reissues.isReissued)
	}
	return p, err
}

// keepEarlierEnds divides bans into those that repeat another, whose cut-off they get, and the rest. A later cut-off
// would show what a thief has written since. An earlier one, from a node that lags, would hide honest saves everywhere.
func (m *membership) keepEarlierEnds(texts []format.Ban) (repeated, fresh []format.Ban, err error) {
	fallen, err := m.fallenBans()
	if err != nil {
		return nil, nil, err
	}
	var winning []ban
	for i, text := range texts {
		if text.Node == m.self {
			return nil, nil, fmt.Errorf("ban node %s: %w: a node can't ban itself", text.Node, ErrInvalid)
		}
		winning = append(winning, m.unsavedBan(text, i, true))
	}
	after, err := m.judgeAs(m.self, slices.Concat(m.bans, winning)).decide()
	if err != nil {
		return nil, nil, err
	}
	// The last group has the bans of a duel that this node now decides the other way.
	earlier := slices.Concat(m.bansInForce(), fallen, filterBans(m.bans, after.counts))
	for _, text := range texts {
		at := slices.IndexFunc(earlier, func(b ban) bool { return b.Node == text.Node })
		if at < 0 {
			fresh = append(fresh, text)
			continue
		}
		text.Ends = earlier[at].Ends
		repeated = append(repeated, text)
	}
	return repeated, fresh, nil
}

// addToPlan adds a ban to p, unless this node has signed one that does the same.
func (m *membership) addToPlan(p *banPlan, text format.Ban, markFrom markReason) error {
	isSame := func(b ban) bool { return b.Node == text.Node && b.signer() == m.self }
	own := filterBans(slices.Concat(m.bansInForce(), p.added), isSame)
	if slices.ContainsFunc(own, func(b ban) bool { return b.isMarked }) {
		return nil
	}
	b := m.unsavedBan(text, len(p.added), false)
	reason, err := m.reasonToMark(b, p.added)
	if err != nil {
		return err
	}
	b.isMarked = reason >= markFrom
	if b.isMarked || len(own) == 0 {
		p.added = append(p.added, b)
	}
	return nil
}

// reasonToMark tries the unmarked ban b after those in added. It judges impartially, because a ban that counts only
// thanks to this node ignoring bans of itself would be void on every node that joins through it.
func (m *membership) reasonToMark(b ban, added []ban) (markReason, error) {
	if m.lacksMark(b) {
		return markNeeded, nil
	}
	j := m.judgeAs(m.self, slices.Concat(m.bans, added, []ban{b}))
	j.isImpartial = true
	v, err := j.decide()
	if err != nil {
		return markUseless, err
	}
	inForce := filterBans(j.sorted, v.counts)
	outlastsSigner := func(theirs ban) bool {
		isRepeat := func(ours ban) bool { return ours.signer() == m.self && ours.Node == theirs.Node }
		return theirs.signer() == b.Node && !slices.ContainsFunc(inForce, isRepeat)
	}
	if !v.counts(b) || slices.ContainsFunc(inForce, outlastsSigner) {
		return markUseful, nil
	}
	return markUseless, nil
}

// unsavedBan returns a ban of this node for a judge. number makes its hash unique.
func (m *membership) unsavedBan(text format.Ban, number int, isMarked bool) ban {
	c := &Commit{Log: LogID{Node: m.self}}
	binary.BigEndian.PutUint64(c.Hash[:], uint64(number))
	return ban{text, c, isMarked}
}

// endangeredTips returns what this node has to vouch for, so that restored history counts after new bans as it does
// now. Without that, the ban of a founder that was restored under a new key would hide all that came before.
func (m *membership) endangeredTips(after verdict, isReissued func(Hash) bool) ([]voucher.Tip, error) {
	revocations, err := m.revocationsOf(after)
	if err != nil {
		return nil, err
	}
	owners := m.strangers()
	maps.DeleteFunc(owners, func(node NodeID, _ bool) bool { return revocations[node].equal(m.revocations[node]) })
	if len(owners) == 0 {
		return nil, nil
	}
	return m.tipsOf(owners, isReissued)
}

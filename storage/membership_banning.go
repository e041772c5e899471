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

// PlanBans says what [SaveBans] would do if it may mark bans, and saves nothing.
func PlanBans(s *Store, targets []BanTarget) (BanPlan, error) {
	p, err := s.planBans(s.withPresentEnds(targets), MarkUseful)
	if err != nil {
		return BanPlan{}, err
	}
	return p.BanPlan, nil
}

// SaveBans bans nodes in one batch. It marks each ban that has at least the reason markFrom; the caller must have
// checked that all other members support that. It returns ErrInvalid for the local node.
//
// It signs a ban even if another node's is in force, so that this node does not depend on that one. Such a ban, and one
// that repeats a fallen ban, keeps the earlier cut-off. Any other keeps the commits that are in this store now, and the
// restored history that counts here only by its target's vouchers.
func SaveBans(ctx context.Context, s *Store, targets []BanTarget, markFrom BanMark) error {
	return s.saveBans(ctx, s.withPresentEnds(targets), markFrom)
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

func (s *Store) saveBans(ctx context.Context, texts []format.Ban, markFrom BanMark) error {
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

// saveBan saves one ban, unless a stored ban of its node is in force. It marks it only if it would be void otherwise.
func (s *Store) saveBan(ctx context.Context, text format.Ban) error {
	s.mu.Lock()
	isBanned := s.members.revocations[text.Node].banned
	s.mu.Unlock()
	if isBanned {
		return nil
	}
	return s.saveBans(ctx, []format.Ban{text}, MarkNeeded)
}

// repeatLostBan is saveBan for a ban that damage has destroyed. Nobody has asked whether the other members support
// marked bans, so it refuses to make the first.
func (s *Store) repeatLostBan(ctx context.Context, text format.Ban) error {
	if slices.Contains(s.Sponsors(), text.Node) && !s.dir.hasMarkedBans() {
		return fmt.Errorf("ban node %s: %w: it is a sponsor of this node", text.Node, ErrInvalid)
	}
	return s.saveBan(ctx, text)
}

// banPlan is what one command saves.
type banPlan struct {
	BanPlan
	tips  []voucher.Tip // to vouch for
	added []ban         // in the order of saving; their commits only stand in for the real ones
}

func (s *Store) planBans(texts []format.Ban, markFrom BanMark) (*banPlan, error) {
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
func (m *membership) addToPlan(p *banPlan, text format.Ban, markFrom BanMark) error {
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
	p.Mark = max(p.Mark, reason)
	b.isMarked = reason >= max(markFrom, MarkUseful)
	if b.isMarked || len(own) == 0 {
		p.added = append(p.added, b)
	}
	return nil
}

// reasonToMark tries the unmarked ban b after those in added. It judges impartially, because a ban that counts only
// thanks to this node ignoring bans of itself would be void on every node that joins through it.
func (m *membership) reasonToMark(b ban, added []ban) (BanMark, error) {
	if m.lacksMark(b) {
		return MarkNeeded, nil
	}
	j := m.judgeAs(m.self, slices.Concat(m.bans, added, []ban{b}))
	j.isImpartial = true
	v, err := j.decide()
	if err != nil {
		return MarkUseless, err
	}
	inForce := filterBans(j.sorted, v.counts)
	outlastsSigner := func(theirs ban) bool {
		isRepeat := func(ours ban) bool { return ours.signer() == m.self && ours.Node == theirs.Node }
		return theirs.signer() == b.Node && !slices.ContainsFunc(inForce, isRepeat)
	}
	if !v.counts(b) || slices.ContainsFunc(inForce, outlastsSigner) {
		return MarkUseful, nil
	}
	return MarkUseless, nil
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

package storage

import (
	"fmt"
	"slices"
)

// This file finds the bans about which only an operator can decide.

// ReviewBans returns the fallen bans and the duels. The caller must not change the result.
func ReviewBans(s *Store) (BanReview, error) {
	if !s.db.beginCall() {
		return BanReview{}, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	defer s.mu.Unlock()
	m := s.members
	if m.review == nil {
		review, err := m.reviewBans()
		if err != nil {
			return BanReview{}, fmt.Errorf("review the bans: %w", err)
		}
		m.review = &review
	}
	return *m.review, nil
}

func (m *membership) reviewBans() (review BanReview, err error) {
	if len(m.void) == 0 { // no ban contradicts another
		return review, nil
	}
	fallen, err := m.fallenBans()
	if err != nil {
		return review, err
	}
	for _, b := range fallen {
		isListed := slices.ContainsFunc(review.Fallen, func(f FallenBan) bool { return f.Node == b.Node })
		if !isListed {
			review.Fallen = append(review.Fallen, FallenBan{Node: b.Node, By: b.signer()})
		}
	}
	if review.Duels, err = m.duels(); err != nil {
		return review, err
	}
	review.Dissents, err = m.dissents()
	return review, err
}

// fallenBans returns the bans whose targets are members again only because the signers are banned, and that no operator
// has taken back. It leaves out a thief's answer to its own ban, which is a duel.
func (m *membership) fallenBans() (fallen []ban, err error) {
	inForce := m.bansInForce()
	for _, b := range m.bans {
		if !m.revocations[b.signer()].banned || b.Node == m.self || !m.isMember(b.Node) || m.lacksMark(b) {
			continue
		}
		isBannedBack := slices.ContainsFunc(inForce, func(o ban) bool { return o.signer() == b.Node && o.Node == b.signer() })
		where, err := m.db.readLocation(b.commit.Hash)
		if err != nil {
			return nil, err
		}
		isSettled, err := m.isSettled(b)
		if err != nil {
			return nil, err
		}
		if !isSettled && !(where.revoked && isBannedBack) {
			fallen = append(fallen, b)
		}
	}
	return fallen, nil
}

// isSettled reports whether an operator has said that b is to stay without effect. That needs no right to lift b, but
// its target cannot say so itself.
func (m *membership) isSettled(b ban) (bool, error) {
	for _, u := range m.unbans {
		if u.commit.Log.Node == b.Node || !slices.Contains(u.Bans, b.commit.Hash) {
			continue
		}
		where, err := m.db.readLocation(u.commit.Hash)
		if err != nil || !where.revoked {
			return err == nil, err
		}
	}
	return false, nil
}

// duels returns the banned nodes that, in their own view, have shut out those who banned them. Nothing tells which side
// is the thief's, so a duel lasts at each node until its own operator has banned one side. A node that has joined since
// follows its sponsor, and has nothing to decide.
func (m *membership) duels() (all []BanDuel, err error) {
	joined, err := m.joinTime()
	if err != nil {
		return nil, err
	}
	for _, loser := range m.banned() {
		against := filterBans(m.bansInForce(), func(b ban) bool { return b.Node == loser })
		answers := filterBans(m.bans, func(b ban) bool { return b.signer() == loser && b.Node != m.self && m.isMember(b.Node) })
		isOwn := func(b ban) bool { return b.signer() == m.self }
		isSinceJoin := func(b ban) bool { return b.commit.Committer.Time >= joined }
		if len(answers) == 0 || slices.ContainsFunc(against, isOwn) || !slices.ContainsFunc(slices.Concat(against, answers), isSinceJoin) {
			continue
		}
		theirs, err := m.judgeAs(loser, m.bans).decide()
		if err != nil {
			return nil, err
		}
		isShutOut := func(b ban) bool { return m.isMember(b.signer()) && !theirs.isMember(b.signer()) }
		opponents := make(map[NodeID]bool)
		for _, b := range filterBans(answers, theirs.counts) {
			opponents[b.Node] = true
		}
		if len(opponents) > 0 && slices.ContainsFunc(against, isShutOut) {
			all = append(all, BanDuel{Loser: loser, Opponents: sortedNodes(opponents)})
		}
	}
	return all, nil
}

// joinTime returns when this node joined its first sponsor, in Unix seconds, or 0 if it has none.
func (m *membership) joinTime() (first int64, err error) {
	for i, sponsor := range m.graph.sponsors[m.self] {
		c, err := m.admissionCommit(m.self, sponsor)
		if err != nil {
			return 0, err
		}
		if i == 0 || c.Committer.Time < first {
			first = c.Committer.Time
		}
	}
	return first, nil
}

// dissents judges the bans as each other member does, as far as its commits are here.
func (m *membership) dissents() (all []BanDissent, err error) {
	for _, member := range m.current() {
		theirs, err := m.judgeAs(member, m.bans).decide()
		if err != nil {
			return nil, err
		}
		keeps := slices.DeleteFunc(m.banned(), func(node NodeID) bool { return !theirs.isMember(node) })
		if len(keeps) > 0 {
			all = append(all, BanDissent{Member: member, Keeps: keeps})
		}
	}
	return all, nil
}

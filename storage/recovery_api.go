package storage

import (
	"context"
	"errors"
	"fmt"
)

// Damage describes what is known to be wrong with this node's database, and whether [Open] has just repaired it. The
// zero value means that nothing was found.
type Damage struct {
	What     string // the first damage that was found since the last repair, or ""
	Times    uint64 // how often damage was found since then
	Repaired bool   // Open has repaired the database
	Kept     string // folder with the damaged database, if Repaired
	Detached int    // detached commits
}

// Damage returns what is known about damage to the database: what reads and the daily check have found, whether [Open]
// has repaired it, and how many commits cannot be replicated because an earlier one is lost. It runs no check itself.
func (s *Store) Damage() Damage {
	s.mu.Lock()
	behind := s.logs.detached.count
	s.mu.Unlock()
	s.db.damage.mu.Lock()
	defer s.db.damage.mu.Unlock()
	d := Damage{What: s.db.damage.mu.first, Times: s.db.damage.mu.count, Detached: behind}
	if s.recovery.repaired != nil {
		d.Repaired, d.Kept = true, s.recovery.repaired.kept
	}
	return d
}

// Scrubbed returns the results of the scrub, the daily check of all stored data: last for the latest complete round,
// which is zero before one has ended, and now for the round in progress.
func (s *Store) Scrubbed() (last, now Scrub) {
	return s.recovery.scrub.rounds()
}

// Losses returns the part of the store that knows which commits this node has held, and lacks now. It is never nil,
// even if nothing is lost.
func (s *Store) Losses() *Losses { return s.recovery.losses }

// AwaitingReissue counts the commits that s shows but cannot send to other nodes, because damage has taken a commit
// before them. [ReissueDetached] saves copies of these that can be sent. Commits that are malformed, hidden by a ban or
// already copied do not count.
func AwaitingReissue(s *Store) (int, error) {
	if !s.db.beginCall() {
		return 0, ErrClosed
	}
	defer s.db.endCall()
	p := s.newReissuePlan()
	err := p.addDetached()
	return len(p.wanted), err
}

// ErrNeedsRepair means that the next [Open] has to rebuild the database first. [Config].Damaged has been called.
var ErrNeedsRepair = errors.New("storage: the database must be repaired first")

// ReissueDetached saves a copy of each detached commit of s that has none, and returns the number of copies. A detached
// commit follows a lost one, so other nodes cannot take it; its copy builds only on commits that they can take. Call it
// when the lost commits are not expected back. After an error, another call goes on with the rest.
//
// It returns ErrNeedsRepair, and requests a repair, if an earlier release has saved commits on top of detached ones.
func ReissueDetached(ctx context.Context, s *Store) (int, error) {
	if !s.db.beginCall() {
		return 0, ErrClosed
	}
	defer s.db.endCall()
	defer s.mergeReturned(ctx)
	s.recovery.reissues.writing.Lock()
	defer s.recovery.reissues.writing.Unlock()
	p := s.newReissuePlan()
	if err := p.addAll(); err != nil {
		return 0, fmt.Errorf("list the commits behind a gap: %w", err)
	}
	if p.blocksLog {
		s.db.damage.report("later saves build on commits behind a gap")
		return 0, ErrNeedsRepair
	}
	s.dropPendingOfGaps()
	err := p.save(ctx, []Draft{{Kind: KindPush}}) // like a push, the copies may quote any page
	return p.copied, err
}

// Reissued returns the hash that now stands for the commit h. When disk damage destroys a commit, those that follow it
// can no longer be replicated, so they are saved again as copies with new hashes. Reissued returns the newest valid,
// durable copy of h. If there is none, it returns h, which need not be stored here.
func (s *Store) Reissued(h Hash) Hash {
	if !s.db.beginCall() {
		return h
	}
	defer s.db.endCall()
	return s.recovery.reissues.lastCopy(h, s.pub.arrival.Load())
}

// Duplicates maps each of commits to the other hashes under which the same content was saved, because an erasure has to
// cover all of them. Duplicates arise when a node saves commits again after damage has destroyed their ancestors. A
// commit without duplicates has no entry. A listed original need not be stored in s.
func Duplicates(s *Store, commits []Hash) map[Hash][]Hash {
	return s.recovery.reissues.duplicates(commits)
}

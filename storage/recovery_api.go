package storage

import (
	"context"
	"errors"
	"fmt"
)

// Damage describes damage of this disk.
type Damage struct {
	What     string // the first damage that was found since the last repair, or ""
	Times    uint64 // how often damage was found since then
	Repaired bool   // Open has repaired the database
	Kept     string // folder with the damaged database, if Repaired
	Detached int    // detached commits
}

// Damage returns the damage that was found.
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

// Scrubbed returns the results of the last complete round and of the current one.
func (s *Store) Scrubbed() (last, now Scrub) {
	return s.recovery.scrub.rounds()
}

// Losses returns the store's knowledge of lost commits.
func (s *Store) Losses() *Losses { return s.recovery.losses }

// AwaitingReissue counts the commits that this node shows, but cannot pass on before [ReissueDetached].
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

// ReissueDetached saves a copy of each detached commit that has none, so that other nodes get what this one shows. It
// returns the number of copies. After an error, another call goes on.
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

// Reissued returns the copy that stands for a commit since a node has lost the commits before it. Without a valid
// copy, it returns h, which need not be here.
func Reissued(s *Store, h Hash) Hash {
	if !s.db.beginCall() {
		return h
	}
	defer s.db.endCall()
	return s.recovery.reissues.lastCopy(h, s.pub.arrival.Load())
}

// Duplicates returns, for those of some commits that have any, the copies and originals with the same content. An
// original need not be here.
func Duplicates(s *Store, commits []Hash) map[Hash][]Hash {
	return s.recovery.reissues.duplicates(commits)
}

package gitmain

import (
	"cmp"
	"context"
	"encoding/binary"
	"sync"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// The commit that a decision makes depends on what is erased. So a leader states the fingerprint of its erased set, in a
// decision that changes nothing. It holds from that decision until the quorum states another. Each quorum begins with the
// empty set. Fingerprints have no say in which decisions main follows. They tell an erasure from a fault where the chain
// ends, and they tell which of the commits that decisions name are dropped.

// fingerprint stands for a set of erased commits. That of the empty set is 0.
type fingerprint int64

func fingerprintOf(set *storage.ErasedSet) (f fingerprint) {
	for h := range set.All() {
		f ^= fingerprint(binary.BigEndian.Uint64(h[:]) >> 1)
	}
	return f
}

// statesFingerprint reports whether a decision has a fingerprint in the place of its time.
func statesFingerprint(d *format.Decision) bool {
	return d.Push == nil && len(d.Logs) == 0 && d.Rules == 0
}

// at returns the fingerprint that holds for a decision, if f holds for the one before it.
func (f fingerprint) at(d *format.Decision) fingerprint {
	switch {
	case statesFingerprint(d):
		return fingerprint(d.Time)
	case d.Number == d.Quorum.First:
		return 0
	}
	return f
}

// mustStateFingerprint reports whether the leader has to state its fingerprint in the place of a decision.
func (l *leader) mustStateFingerprint(d *format.Decision) bool {
	goesOn := d.Number == d.Quorum.First && l.eraser.isRewriting() // which all nodes must learn, even if no edit waits
	return l.builder.stated.at(d) != l.eraser.view.fingerprint || goesOn || l.builder.afterArchive
}

func (l *leader) stateFingerprint(d *format.Decision) {
	d.Time, d.Rules = int64(l.eraser.view.fingerprint), 0
	if l.main.upToDate() && l.builder.nextArchive() == nil {
		d.Result = d.After
	}
}

func (b *builder) applyFingerprint(d *format.Decision) error {
	if d.Number == d.Quorum.First {
		b.eraser.beginRewrite()
	}
	c := b.repo.Begin(nil)
	b.setState(c, d)
	return c.Commit()
}

// explains reports whether the next decision may follow another commit because its leader had another erased set.
func (e *eraser) explains(next *format.Decision) bool {
	theirs := e.builder.stated.at(next)
	if theirs != 0 {
		return theirs != e.view.fingerprint
	}
	for h := range e.view.commits {
		if e.mayHold(e.builder.db, e.builder.repo, h) {
			return true
		}
	}
	return false
}

// each calls fn with all stored decisions, revoked ones too, and the fingerprints that hold for them. The most
// important quorum comes first.
func (s *decisionStore) each(ctx context.Context, fn func(*format.Decision, fingerprint)) error {
	quorums, err := s.store.Quorums()
	if err != nil {
		return err
	}
	for _, q := range quorums {
		var stated fingerprint
		for n, more := q.First, true; more; n++ {
			found, err := s.store.Revisions(format.DecisionPath(q, n))
			if err = cmp.Or(err, ctx.Err()); err != nil {
				return err
			}
			copies, err := s.parse(found[:min(len(found), maxCopies)])
			if err != nil {
				return err
			}
			for _, d := range copies {
				stated = stated.at(d)
				fn(d, stated)
			}
			more = len(copies) > 0
		}
	}
	return nil
}

// decisionStore reads the stored decisions, whether or not main follows them. Any goroutine may use it.
type decisionStore struct {
	store *storage.Store

	// The last result of isCurrent, so that the next search ends there.
	mu     sync.Mutex
	quorum format.QuorumID
	number uint64
	stated fingerprint
}

// isCurrent reports whether a decision was made under the erased set of this node. It needs no built main.
func (s *decisionStore) isCurrent(quorum format.QuorumID, number uint64) (bool, error) {
	own := fingerprintOf(s.store.Erased())
	s.mu.Lock()
	defer s.mu.Unlock()
	if own == 0 && s.stated == 0 { // most wikis have never stated one
		return true, nil
	}
	var stated fingerprint
	for n := number; n >= quorum.First; n-- {
		if quorum == s.quorum && n == s.number {
			stated = s.stated
			break
		}
		copies, err := s.copiesOf(quorum, n)
		if err != nil || len(copies) == 0 {
			return false, err
		}
		if statesFingerprint(copies[0]) {
			stated = stated.at(copies[0])
			break
		}
	}
	s.quorum, s.number, s.stated = quorum, number, stated
	return stated == own, nil
}

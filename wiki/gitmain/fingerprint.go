package gitmain

import (
	"encoding/binary"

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

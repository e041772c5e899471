package gitmain

import (
	"bytes"
	"cmp"
	"context"
	"sync"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// decisionStore reads the stored decisions, whether or not main follows them. Any goroutine may use it.
type decisionStore struct {
	store *storage.Store

	// The last result of isCurrent, so that the next search ends there.
	mu     sync.Mutex
	quorum format.QuorumID
	number uint64
	stated fingerprint
}

// copiesOf returns the decisions of a quorum that have one number.
func (s *decisionStore) copiesOf(q format.QuorumID, number uint64) (all []*format.Decision, err error) {
	found, err := s.store.History(format.DecisionPath(q, number), 0, maxCopies)
	if err != nil {
		return nil, err
	}
	return s.parse(found)
}

func (s *decisionStore) parse(found []storage.Revision) (all []*format.Decision, err error) {
	for _, r := range found {
		text, err := s.store.Content(r.Hash)
		if err != nil {
			return nil, err
		}
		d, err := format.ParseDecision(r.Commit, text)
		if err != nil {
			return nil, err
		}
		all = append(all, d)
	}
	return all, nil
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

// all lists what each visits.
func (s *decisionStore) all(ctx context.Context) (all []*format.Decision, err error) {
	err = s.each(ctx, func(d *format.Decision, _ fingerprint) { all = append(all, d) })
	return all, err
}

// last returns the number and the result of the most important quorum's last decision. Main ends there,
// except for the moments after two histories have met. The result is zero if it is not known.
func (s *decisionStore) last() (number uint64, result storage.Hash, err error) {
	quorum, number, err := s.store.LastDecision()
	if err != nil || number == 0 {
		return 0, result, err
	}
	if current, err := s.isCurrent(quorum, number); err != nil || !current {
		return number, result, err
	}
	copies, err := s.copiesOf(quorum, number)
	for _, d := range copies {
		if !bytes.Equal(d.Encode(), copies[0].Encode()) {
			return number, storage.Hash{}, nil // only a build tells which one counts
		}
		result = cmp.Or(result, d.Result)
	}
	return number, result, err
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

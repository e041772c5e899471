package selection

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

// lateness says whether a commit was made without knowing of an erasure. Otherwise its author may have written the same
// on purpose, such as the name of a namesake.
type lateness int

const (
	notLate   lateness = iota // if that is wrong, the author's own node finds it
	maybeLate                 // it stays, and an admin is asked
	late
)

// latenessOf trusts the order of arrivals only for what was saved here. Other nodes deliver in any order, and after a
// restore also this node's own work from long after the erasure.
func (s *Selection) latenessOf(r storage.Revision) (lateness, error) {
	if s.earlier == nil { // an admin's erasure takes all
		return late, nil
	}
	if r.Arrival <= s.since {
		return notLate, nil
	}
	savedHere, err := s.store.SavedHere(r.Commit)
	if err != nil {
		return notLate, err
	}
	record := s.earlier.Commit
	cameFirst := r.Arrival < record.Arrival
	switch {
	case savedHere && s.isFromTheHold(r):
		return maybeLate, nil
	case savedHere, cameFirst && r.Committer.Time <= s.admins().Commit.Committer.Time:
		return late, nil
	case cameFirst, s.isOwn(r):
		return maybeLate, nil
	}
	return notLate, nil
}

// isFromTheHold reports whether somebody has saved a commit while this node waited for its operator. That may take days,
// and the content was hidden all the while, or its erasure seemed to be cancelled.
func (s *Selection) isFromTheHold(r storage.Revision) bool {
	first := s.admins()
	p := s.ledger.Progress(first)
	wasHeld := p.Confirmed || p.Stage == ledger.Held
	return wasHeld && r.Arrival > first.Commit.Arrival && r.Committer.Email != api.RestorerAddress && !isCleaning(r.Commit)
}

// admins returns the record that an admin has made. That of late copies may follow it by months.
func (s *Selection) admins() *ledger.Record {
	for _, e := range s.ledger.All() {
		if e.First().Commit.Hash == s.earlier.Of {
			return e.First()
		}
	}
	return s.earlier
}

func (s *Selection) isOwn(r storage.Revision) bool { return r.Log.Node == s.store.Node() }

// addIfLate is for a commit that has the erased content.
func (s *Selection) addIfLate(r storage.Revision, m pattern.Match) error {
	how, err := s.latenessOf(r)
	switch how {
	case late:
		s.add(r.Commit, m)
	case maybeLate:
		s.doubtful[r.Hash] = m
	}
	return err
}

// addIfChosen is addIfLate for a commit that may stand at a path which the admin has left out.
func (s *Selection) addIfChosen(r storage.Revision, m pattern.Match) error {
	if s.earlier == nil || !s.Except {
		return s.addIfLate(r, m)
	}
	how, err := s.latenessOf(r)
	if how != notLate {
		s.doubtful[r.Hash] = m
	}
	return err
}

package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
)

const (
	// firstSteps is how many keys each of the two ways of [Store.Changes] may pass over in its first turn.
	firstSteps = 1000
	// burstStep is how many arrivals cost one step if they follow each other in one unwanted folder, as in an import.
	// No filter is asked about them. The first turn has no such discount, so that a small folder soon gets its own.
	burstStep = 8
	// seekSteps is about how many arrivals can be passed over for the price of one seek.
	seekSteps = 16
)

// ChangeQuery selects commits of pages and files.
type ChangeQuery struct {
	// Before is above the arrivals that are wanted. 0 starts at the newest. To continue, pass the Arrival of the last one.
	Before uint64
	// From is the lowest arrival that is wanted, or 0.
	From  uint64
	Limit int
	// Filters must all accept the path of a commit.
	Filters PathFilters
	// MayBeBy, if not nil, rules out the commits whose bylines it rejects, where an earlier list has read these. So the
	// caller must still check each commit that it gets.
	MayBeBy func(Byline) bool
}

// Recent is [Store.Changes] for all paths.
func (s *Store) Recent(before uint64, limit int) ([]Revision, error) {
	return s.Changes(ChangeQuery{Before: before, Limit: limit})
}

// Changes returns the commits that q selects, the newest arrival first. It reads the entry of no other commit, since an
// entry lies between texts, and is dear to unpack. It leaves out erased commits, whose names may be secret too.
//
// Two orders of keys lead to the answer. That of the arrivals is short if many commits are wanted, and that of the paths
// if few paths are. They take turns with growing allowances, so a call costs a small multiple of the shorter way.
//
// The paths are ranked by their heads. So they can miss a commit that a repair has brought back after its children.
// A query with From goes by the arrivals alone.
func (s *Store) Changes(q ChangeQuery) ([]Revision, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	if q.Before == 0 {
		q.Before = math.MaxUint64
	}
	steps := firstSteps
	if len(q.Filters) == 0 || q.From != 0 {
		steps = math.MaxInt
	}
	l := &changeList{ChangeQuery: q, store: s, isByOther: s.bylines.rejects(q.MayBeBy)}
	for burst := uint64(1); !l.isDone(); steps, burst = 2*steps, burstStep {
		err := l.addByArrival(steps, burst)
		if err == nil && !l.isDone() {
			err = l.addByPath(steps)
		}
		if err != nil {
			return nil, fmt.Errorf("read recent changes: %w", err)
		}
	}
	return l.found, nil
}

// changeList is one call of [Store.Changes]. It has dealt with all arrivals from Before on.
type changeList struct {
	ChangeQuery
	store     *Store
	isByOther func(arrival uint64) bool
	found     []Revision
}

func (l *changeList) isDone() bool { return len(l.found) >= l.Limit || l.Before <= max(l.From, 1) }

// addByArrival goes back through the arrivals, until it has spent its steps. Within one unwanted folder, a step pays
// for a burst of them.
func (l *changeList) addByArrival(steps int, burst uint64) error {
	db := l.store.db
	it, err := newIterator(db, arrivalKey(nil, l.From), arrivalKey(nil, l.Before))
	if err != nil {
		return db.wrapError(err)
	}
	folders := folderSkipper{filters: l.Filters}
	for ok := it.Last(); err == nil && steps > 0 && !l.isDone(); {
		if !ok {
			l.Before = 0
			break
		}
		arrival, value := binary.BigEndian.Uint64(it.Key()[1:]), it.Value()
		if folders.isStillUnwanted(pathOfArrival(value)) {
			l.Before = arrival
			if arrival%burst == 0 {
				steps--
			}
		} else {
			had := len(l.found)
			err = l.add(arrival, value)
			if len(l.found) == had {
				folders.visit(pathOfArrival(value))
				steps--
			}
		}
		if l.passOverOthers() {
			ok = it.SeekLT(arrivalKey(nil, l.Before))
		} else {
			ok = it.Prev()
		}
	}
	return errors.Join(err, db.wrapError(it.Close()))
}

// passOverOthers deals with the next arrivals that are known to be by other authors, if they are worth a seek.
func (l *changeList) passOverOthers() (hasPassed bool) {
	before := l.Before
	for before > l.From && l.isByOther(before-1) {
		before--
	}
	if l.Before-before < seekSteps {
		return false
	}
	l.Before = before
	return true
}

// add takes the next arrival with the value of its key, and lists the commit if it is wanted and shown.
func (l *changeList) add(arrival uint64, value []byte) error {
	l.Before = arrival
	a, err := parseArrival(value)
	if err != nil || a.invalid || a.revoked || !l.Filters.has(a.path) || l.store.Erased().Has(a.hash) {
		return err
	}
	if l.isByOther(arrival) {
		return nil
	}
	c, err := l.store.db.readEntry(location{arrival: arrival, path: a.path})
	if err != nil {
		return err
	}
	c.Hash = a.hash
	r := Revision{Commit: c, Arrival: arrival}
	l.store.bylines.add(r)
	l.found = append(l.found, r)
	return nil
}

package storage

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Received is the result of Receive.
type Received struct {
	Accepted int            // new, visible commits
	Known    int            // commits that were here already
	Pending  int            // valid commits that wait for a parent
	Refused  map[string]int // number of refused records by reason, see the Refused constants
	First    error          // error of the first refused record
	Missing  []Hash         // missing parents of pending commits, at most 64
	Forks    int            // accepted commits that begin a new branch
	Diverged []LogID        // logs that differ from the sender's; earlier entries show where they fork
}

// The reasons for which Receive refuses a record.
const (
	RefusedSignature = "signature" // wrong signature, or a maximum exceeded
	RefusedStranger  = "member"    // the owner of the log is not a member, and no voucher covers the commit
	RefusedChain     = "chain"     // the previous entry of the log is missing
	RefusedFork      = "fork"      // too many forks of the log, or a second commit for a sequence without its predecessor
	RefusedPending   = "pending"   // too many pending commits
)

// Receive verifies commits from another node and stores them in one synced batch.
// Commits whose parents are missing stay pending. Parents should come before their
// children. Known commits change nothing.
//
// It returns an error only if the store can't write. Refused records are in the result.
func (s *Store) Receive(ctx context.Context, records []Record) (Received, error) {
	var result Received
	if err := ctx.Err(); err != nil {
		return result, fmt.Errorf("receive: %w", err)
	}
	size := 0
	for _, r := range records {
		size += recordSize(r)
	}
	if len(records) > maxBatchDrafts || size > maxBatchBytes {
		return result, fmt.Errorf("%w: batch of %d records and %d bytes", ErrTooLarge, len(records), size)
	}
	if err := s.checkReceived(2 * size); err != nil {
		return result, err
	}
	if !s.db.beginCall() {
		return result, ErrClosed
	}
	defer s.db.endCall()
	fresh := s.verify(s.dropHeld(records, &result), &result)
	if len(fresh) == 0 {
		return result, nil
	}
	for _, r := range fresh {
		s.files.noteActivity(r.Kind)
	}
	t, err := s.applyReceived(fresh, &result)
	if err != nil || t == nil {
		return result, err
	}
	if err := t.finish(); err != nil || result.Accepted == 0 {
		return result, err
	}
	err = s.reattachAll()
	s.mergeReturned(ctx)
	return result, err
}

func (r *Received) refuse(reason string, err error) {
	if r.Refused == nil {
		r.Refused = make(map[string]int)
		r.First = fmt.Errorf("%s: %w", reason, err)
	}
	r.Refused[reason]++
}

// dropHeld removes records that are here already, because a lookup is much cheaper than
// a check of the signature.
func (s *Store) dropHeld(records []Record, result *Received) []Record {
	held := func(r Record) bool {
		if s.Position(r.Log).Sequence < r.Sequence {
			return false
		}
		p, err := s.db.readLocation(r.Hash)
		return err == nil && !p.invalid
	}
	if !slices.ContainsFunc(records, held) {
		return records
	}
	rest := make([]Record, 0, len(records))
	for _, r := range records {
		if held(r) {
			result.Known++
		} else {
			rest = append(rest, r)
		}
	}
	return rest
}

// verify removes records with a wrong signature. It uses all cores for many records.
func (s *Store) verify(records []Record, result *Received) []Record {
	faults := make([]error, len(records))
	s.refuseStrangers(records, faults)
	var wg sync.WaitGroup
	workers := min(runtime.GOMAXPROCS(0), 1+len(records)/8)
	for w := range workers {
		work := func() {
			var buf format.Buffers
			for i := w; i < len(records); i += workers {
				if faults[i] == nil {
					faults[i] = records[i].Rebuild(&buf)
				}
			}
		}
		if w == workers-1 {
			work()
		} else {
			wg.Go(work)
		}
	}
	wg.Wait()
	good := make([]Record, 0, len(records))
	for i, r := range records {
		switch {
		case errors.Is(faults[i], errNotMember):
			result.refuse(RefusedStranger, faults[i])
		case faults[i] != nil:
			result.refuse(RefusedSignature, faults[i])
		default:
			good = append(good, r)
		}
	}
	return good
}

var errNotMember = errors.New("storage: owner of the log is not a member")

// refuseStrangers sets a fault for records of nodes that are not members, unless a
// voucher covers them, or the records contain their admission.
func (s *Store) refuseStrangers(records []Record, faults []error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var named map[string]bool
	for i, r := range records {
		if s.members.graph.accepted[r.Log.Node] || s.members.vouchers.covers(r.Commit) {
			continue
		}
		if named == nil {
			named = make(map[string]bool)
			for _, other := range records {
				if other.Kind == KindAdmit {
					named[other.Path] = true
				}
			}
		}
		if !named[format.AdmissionPath(r.Log.Node)] {
			faults[i] = fmt.Errorf("%w: %s", errNotMember, r.Log.Node)
		}
	}
}

// applyReceived adds verified records to their logs. It returns nil if nothing changed.
func (s *Store) applyReceived(records []Record, result *Received) (*tx, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.failed != nil {
		return nil, s.mu.failed
	}
	t := s.beginMany(records)
	for _, r := range records {
		if err := t.receive(r, result); err != nil {
			t.batch.Close()
			return nil, err
		}
	}
	if result.Accepted > 0 && s.mu.pending.count > 0 {
		if err := t.releasePending(result); err != nil {
			t.batch.Close()
			return nil, err
		}
	}
	if len(t.committed) == 0 && t.batch.Empty() {
		return nil, t.batch.Close()
	}
	return t, t.apply()
}

// isAccepted reports whether commits of a node are accepted after this batch.
func (t *tx) isAccepted(node NodeID) bool {
	return t.s.members.graph.accepted[node] || slices.Contains(t.accepted, node)
}

// takes reports whether a commit may enter the store.
func (t *tx) takes(c *Commit) bool {
	return t.isAccepted(c.Log.Node) || t.s.members.vouchers.covers(c)
}

func (t *tx) receive(r Record, result *Received) error {
	if !t.takes(r.Commit) {
		result.refuse(RefusedStranger, fmt.Errorf("%w: %s", errNotMember, r.Log.Node))
		return nil
	}
	at, how, forked, err := t.findPlace(r)
	if err != nil {
		return err
	}
	if forked {
		t.noteFork(r)
	}
	switch how {
	case placeHeld:
		result.Known++
		return nil
	case placeUnknown:
		result.noteDiverged(r.Log)
		reason := RefusedChain
		if forked {
			reason = RefusedFork
		}
		result.refuse(reason, fmt.Errorf("%w: log %s: commit %s has sequence %d, but its predecessor %s is missing", ErrInvalid, r.Log, r.Hash, r.Sequence, r.Previous))
		return nil
	}
	if t.s.logs.forked[r.Log] {
		if t.s.mu.forkedBytes[r.Log] += recordSize(r); t.s.mu.forkedBytes[r.Log] > maxForkedAmount {
			result.refuse(RefusedFork, fmt.Errorf("%w: too many bytes of log %s, which has a fork", ErrInvalid, r.Log))
			return nil
		}
	}
	if len(t.s.mu.pending.logs[at.Log]) > 0 && how == placeNext {
		return t.keepPending(r, at, result)
	}
	parents, err := t.parentInfos(r.Commit)
	if errors.Is(err, ErrNotFound) {
		t.noteMissing(r.Commit, result)
		if how == placeNext {
			return t.keepPending(r, at, result)
		}
		result.refuse(RefusedChain, fmt.Errorf("%w: log %s: first commit of a branch arrived before its parents", ErrInvalid, r.Log))
		return nil
	}
	if err != nil {
		return err
	}
	var split *Fork
	if how == placeForked {
		if at, split, err = t.fork(r, at); errors.Is(err, ErrInvalid) {
			result.refuse(RefusedFork, err)
			return nil
		}
		if err != nil {
			return err
		}
		result.Forks++
	}
	result.Accepted++
	if err := t.extendLog(r, parents, at); err != nil {
		return err
	}
	t.committed[len(t.committed)-1].Fork = split
	return nil
}

func (t *tx) keepPending(r Record, at LogPlace, result *Received) error {
	if err := t.s.mu.pending.push(at.Log, r); err != nil {
		result.refuse(RefusedPending, err)
		return nil
	}
	if len(t.s.mu.pending.logs[at.Log]) == 1 {
		t.s.mu.pending.since[at.Log] = t.s.cfg.Clock()
	}
	result.Pending++
	return nil
}

// PendingFor returns the longest time for which a log has had pending commits without a break.
func PendingFor(s *Store) (longest time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, since := range s.mu.pending.since {
		longest = max(longest, s.cfg.Clock().Sub(since))
	}
	return longest
}

func (r *Received) noteDiverged(log LogID) {
	if !slices.Contains(r.Diverged, log) && len(r.Diverged) < 16 {
		r.Diverged = append(r.Diverged, log)
	}
}

// noteFork records the first fork of a log, and logs an error.
func (t *tx) noteFork(r Record) {
	if !t.s.logs.forked[r.Log] {
		t.s.logs.forked[r.Log] = true
		t.s.log.Error("a log has a fork", "node", r.Log.Node.String(), "log", r.Log.String(), "sequence", r.Sequence, "commit", r.Hash.String())
	}
}

// noteMissing adds the missing parents of a pending commit to the result.
func (t *tx) noteMissing(c *Commit, result *Received) {
	for _, p := range c.Parents {
		if _, err := t.readInfo(p, c.Path); errors.Is(err, ErrNotFound) && len(result.Missing) < 64 {
			result.Missing = append(result.Missing, p)
		}
	}
}

// releasePending makes pending commits visible whose parents have arrived.
func (t *tx) releasePending(result *Received) error {
	st := &t.s.mu.pending
	for progress := true; progress; {
		progress = false
		for _, id := range st.ids() {
			for len(st.logs[id]) > 0 {
				r := st.logs[id][0]
				parents, err := t.parentInfos(r.Commit)
				if errors.Is(err, ErrNotFound) {
					break
				}
				if err != nil {
					return err
				}
				st.pop(id)
				if err := t.extendLog(r, parents, LogPlace{id, r.Sequence - t.branch(id).start}); err != nil {
					return err
				}
				result.Accepted++
				progress = true
			}
		}
	}
	return nil
}

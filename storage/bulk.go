package storage

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/erwik/erwik/storage/format"
)

// Texts are stored by path, but commits arrive in the order of time. So a long run of commits is not written
// to the write-ahead log, from where each text would be sorted and compressed several times. It is sorted here,
// written once, into tables, and all of these enter the database in one step. The keys are those that
// [Store.Receive] would have written.
//
// Keys contain arrivals, which a save takes away. So the tables of the texts are written without the lock only
// as long as nobody else commits. A run that is overtaken is halved, and the shortest ones are written under the lock.

const (
	// minRun is the number of commits below which tables do not pay.
	minRun = 1000
	// maxRun and maxRunBytes bound the commits of one step, and their whole contents.
	maxRun      = 40_000
	maxRunBytes = 512 << 20
	// A run of at most lockedRun commits and lockedRunBytes makes saves wait, instead of being overtaken again.
	lockedRun      = 4096
	lockedRunBytes = 32 << 20
)

var (
	errOvertaken = errors.New("storage: another commit has taken the next arrival")
	errNoTables  = errors.New("storage: tables not written")
)

// irregularError says that a commit of a run, and so all after it, need [Store.Receive].
type irregularError struct{ index int }

func (e irregularError) Error() string {
	return fmt.Sprintf("storage: commit %d of a run is irregular", e.index)
}

// bulkState lets one run be written at a time.
type bulkState struct{ sync.Mutex }

// pulled is a commit of a run.
type pulled struct {
	Delta
	verified bool
	content  []byte // set with verified, unless the commit is a valid page
}

// ReceiveBulk stores the first n of many commits from another node, several times as fast as [Store.Receive], and
// with the same checks. They are synced in steps, each whole or not at all. Saves go on meanwhile.
//
// It stops before a commit that does not simply continue its log: one that is known, invalid or a ban, forks, or
// lacks a parent. It also stops if few are left or the disk is nearly full, and at once without [Config].Bulk.
// Pass the next commits to Receive, which says what is wrong with them.
func (s *Store) ReceiveBulk(ctx context.Context, deltas []Delta) (n int, err error) {
	if !s.cfg.Bulk || len(deltas) < minRun {
		return 0, nil
	}
	if !s.db.beginCall() {
		return 0, ErrClosed
	}
	defer s.db.endCall()
	s.bulk.Lock()
	defer s.bulk.Unlock()
	all := make([]pulled, s.countRegular(deltas))
	for i := range all {
		all[i].Delta = deltas[i]
		s.files.noteActivity(deltas[i].Kind)
	}
	n, err = s.receiveRuns(ctx, all)
	if n > 0 && err == nil {
		err = s.releaseWaiting()
	}
	return n, err
}

// receiveRuns stores commits in runs that are as long as other writers allow.
func (s *Store) receiveRuns(ctx context.Context, all []pulled) (n int, err error) {
	most, mostBytes := maxRun, maxRunBytes
	for len(all)-n >= minRun {
		run, size := firstRun(all[n:], most, mostBytes)
		if s.dir.checkSpace(size) != nil {
			break
		}
		err := s.receiveRun(ctx, run, most <= lockedRun && mostBytes <= lockedRunBytes)
		var irregular irregularError
		switch {
		case err == nil:
			n += len(run)
		case errors.Is(err, errOvertaken):
			most, mostBytes = max(len(run)/2, lockedRun), max(size/2, lockedRunBytes)
		case errors.As(err, &irregular):
			all = all[:n+irregular.index]
		case errors.Is(err, errNoTables):
			s.log.Warn("commits are stored one batch at a time", "err", err)
			return n, nil
		default:
			return n, err
		}
	}
	return n, nil
}

// firstRun returns as many commits as the limits allow, but at least one, and about how many bytes they take.
func firstRun(all []pulled, most, mostBytes int) (run []pulled, size int) {
	for i, p := range all {
		if i == most || i > 0 && size+p.Size() > mostBytes {
			return all[:i], size
		}
		size += p.Size() + len(p.Message) + 512
	}
	return all, size
}

// countRegular returns how many commits at the beginning continue their logs. It spares the work on those that
// receiveRun would find irregular anyway.
func (s *Store) countRegular(deltas []Delta) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := &tx{s: s, logs: make(map[LogID]logState)}
	admitted := make(map[string]bool) // paths of admissions
	for i, d := range deltas {
		isTaken := t.takes(d.Commit) || admitted[format.AdmissionPath(d.Log.Node)]
		if !isTaken || !t.continuesLog(d.Commit) {
			return i
		}
		t.logs[d.Log] = logState{sequence: d.Sequence, tip: d.Hash}
		if d.Kind == KindAdmit {
			admitted[d.Path] = true
		}
	}
	return len(deltas)
}

// continuesLog reports whether c is the next entry of a log without forks, changes no revocation, and is
// stored as it comes.
func (t *tx) continuesLog(c *Commit) bool {
	logs, members := t.s.logs, t.s.members
	if logs.detached.count > 0 || len(logs.detached.missing) > 0 { // a repair has left gaps
		return false
	}
	if logs.forked[c.Log] || t.branchesOf(c.Log) != nil || len(t.s.mu.pending.logs[c.Log]) > 0 {
		return false
	}
	if c.Kind.ChangesMembers() && (c.Kind != KindAdmit || len(members.bans)+len(members.vouchers.bySigner) > 0) {
		return false
	}
	if t.s.erased.mustStrip(c) || listsReissues(c) {
		return false
	}
	l, _ := t.logState(c.Log)
	return !c.Hash.IsZero() && c.Sequence == l.sequence+1 && c.Previous == l.tip
}

// receiveRun stores all commits of a run, or none. With locked, it cannot be overtaken.
func (s *Store) receiveRun(ctx context.Context, run []pulled, locked bool) error {
	tables := &runTables{s: s, run: run}
	defer s.dir.removeIncoming()
	var err error
	if locked {
		s.mu.Lock()
		err = tables.writePages(ctx, s.mu.counters.arrival)
	} else {
		err = tables.writePages(ctx, s.appliedArrival())
		s.mu.Lock()
	}
	if err == nil {
		err = s.ingestRun(ctx, tables)
	}
	s.mu.Unlock()
	if err != nil {
		return err
	}
	s.publish(tables.before + uint64(len(run)))
	return nil
}

// appliedArrival returns the arrival of the last commit, which may not be durable yet.
func (s *Store) appliedArrival() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.mu.counters.arrival
}

// ingestRun adds the keys that depend on the state of the store, and makes the run durable and visible.
// The caller holds the lock.
func (s *Store) ingestRun(ctx context.Context, tables *runTables) error {
	if s.mu.failed != nil {
		return s.mu.failed
	}
	if s.mu.counters.arrival != tables.before {
		return errOvertaken
	}
	t := s.beginIn(s.db.NewBatchWithSize(256*len(tables.run)), len(tables.run))
	t.pagesWritten = true
	defer t.batch.Close()
	for i, p := range tables.run {
		regular, err := t.addRegular(Record{Commit: p.Commit, Content: p.content})
		if err != nil {
			return err
		}
		if !regular {
			return irregularError{i}
		}
	}
	if err := t.writeTotals(); err != nil {
		return err
	}
	if err := tables.writeBatch(t.batch); err != nil {
		return fmt.Errorf("%w: %w", errNoTables, err)
	}
	return t.applyWith(func() error { return pebbleOf(s.db).Ingest(context.WithoutCancel(ctx), tables.paths) })
}

// addRegular adds a verified commit, if it is regular. Otherwise the tx must be dropped.
func (t *tx) addRegular(r Record) (regular bool, err error) {
	if !t.takes(r.Commit) || !t.continuesLog(r.Commit) {
		return false, nil
	}
	parents, err := t.parentInfos(r.Commit)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if err := t.addReceived(r, parents, LogPlace{r.Log, r.Sequence}); err != nil {
		return false, err
	}
	// A repair could not tell whether the use of a chunk in a table is newer than its upload.
	return !t.recheck && len(t.usedChunks) == 0, nil
}

// releaseWaiting makes the pending commits visible whose parents a run has brought.
func (s *Store) releaseWaiting() error {
	t, err := s.applyReceived(nil, &Received{Accepted: 1})
	if t == nil || err != nil {
		return err
	}
	return t.finish()
}

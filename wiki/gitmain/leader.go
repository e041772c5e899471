package gitmain

import (
	"errors"
	"math"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// leader makes decisions. It follows while the quorum has another leader, decides while the quorum's last decision is the
// builder's, and is stuck otherwise, until it begins a new quorum. While it decides, its backlog sets the pace.
//
// Invariants:
//  1. It runs only when the builder has applied all decisions, so each of its own follows the tip.
//  2. A decision names only commits and packs that a majority of the voters has.
//  3. After a push, no other push or save is decided before the edits of that one.
type leader struct {
	*env
	main    *Main
	builder *builder
	eraser  *eraser

	// These belong to the goroutine.
	stuckSince time.Time // zero unless it is stuck
	backlog    backlog
	turn       turn
	saved      struct { // the last push whose edits were saved, and the ends of their logs
		tip  storage.Hash
		ends map[storage.LogID]uint64
	}

	// mu guards these.
	banned   bool // a ban may have revoked decisions
	requests []request
}

// backlog says why the last decision about saves has left out waiting edits.
type backlog int

const (
	noBacklog   backlog = iota
	otherAuthor         // the next edit has another author
	tooMany             // there are more than fit into a decision
)

// notePush queues a push, also on a follower, which may come to lead. The caller holds mu.
func (l *leader) notePush(push format.Push, from storage.NodeID) {
	l.requests = append(l.requests[max(len(l.requests)-maxRequests+1, 0):], request{push, from, l.cfg.Clock()})
}

// noteBan gives saveRevoked work. The caller holds mu.
func (l *leader) noteBan() { l.banned = true }

// lead makes the next decision if this node is the leader. It returns when to look again.
//
// The fingerprint comes first, since every later commit depends on it. Pushes go before saves, because a decision about
// saves moves the tip, and the pusher would have to pull again.
func (l *leader) lead() time.Duration {
	if _, err := l.main.missing(1); err != nil { // waiting fetches go on if nothing is missing
		l.log.Warn("look for edits that the git branch main lacks", "err", err)
	}
	quorum, last, leading := l.cfg.Quorum.Leading()
	if !leading {
		l.stuckSince = time.Time{}
		return time.Minute
	}
	if last != l.builder.number || quorum != l.builder.quorum && quorum.First != l.builder.number+1 {
		return l.leadAgain()
	}
	l.stuckSince = time.Time{}
	if err := l.saveRevoked(); err != nil {
		l.log.Warn("decisions of a banned node not saved again yet", "err", err)
		return time.Second
	}
	pushed, err := l.savePushed()
	if err != nil {
		l.log.Warn("changes of a git push not saved yet", "err", err)
		return retryEvery
	}
	tip, _ := l.builder.repo.Tip()
	d := &format.Decision{Quorum: quorum, Number: l.builder.number + 1, After: tip, Time: l.cfg.Clock().Unix(), Rules: l.cfg.Rules}
	if l.mustStateFingerprint(d) {
		l.stateFingerprint(d)
		return l.decide(d)
	}
	waits := time.Minute
	began := l.cfg.Clock()
	if pushed == nil {
		l.noteFarPushes()
		if d.Push, waits = l.nextPush(); d.Push != nil {
			d.Time, d.Rules = 0, 0
			l.turn = turn{reset: began}
			return l.decide(d)
		}
		if !l.eraser.isRewriting() && (l.main.isHeld() || l.isFarPushesTurn()) {
			return retryEvery
		}
		if due := l.due(); due > 0 {
			return min(due, waits) // Quorum notifies if a git client begins to wait
		}
	}
	if err := l.addLogs(d, pushed); err != nil {
		l.log.Warn("no decision about the git branch main", "err", err)
		return time.Second
	}
	if len(d.Logs) > 0 {
		l.turn = turn{reset: began}
		if l.backlog == noBacklog { // a clone must not end at a decision that leaves out waiting edits
			l.builder.nameResult(d)
		}
		return l.decide(d)
	}
	if pushed != nil { // the voters will have the edits of the push in a moment
		return retryEvery
	}
	return min(waits, max(l.due(), 0)+retryEvery)
}

// stuckTime is how long a quorum may fail to go on with main before a new one does.
const stuckTime = 10 * time.Second

// leadAgain begins a new quorum if this one can't go on with main for some time. Its voters were restored from an old
// backup, two wikis were joined, or an erasure has ended the chain.
func (l *leader) leadAgain() time.Duration {
	now := l.cfg.Clock()
	if l.stuckSince.IsZero() {
		l.stuckSince = now
	}
	if now.Sub(l.stuckSince) < stuckTime && !l.mayRecoverAtOnce() {
		return time.Second
	}
	l.stuckSince = time.Time{}
	l.eraser.noteRecovery()
	if l.eraser.isRewriting() {
		l.log.Info("the voters begin again where an erasure has ended the git branch main", "decisions", l.builder.number)
	} else {
		l.log.Warn("the voters do not know all decisions about the git branch main; they begin again", "decisions", l.builder.number)
	}
	if err := l.cfg.Quorum.Recover(l.builder.number + 1); err != nil {
		l.log.Error("begin a new quorum for git", "err", err)
	}
	return time.Second
}

// mayRecoverAtOnce reports whether this node has just followed an erasure, so that there is no decision to wait for. The wait
// also lets a leader notice that it is cut off, so it asks the voters instead.
func (l *leader) mayRecoverAtOnce() bool {
	if l.eraser.state.Load() != discarded {
		return false
	}
	_, err := l.cfg.Quorum.Synced(l.ctx, []storage.Span{{Log: l.cfg.Store.OwnLog()}})
	return err == nil
}

// enoughKept is how many decisions that still count end the search for revoked ones.
const enoughKept = 20

// saveRevoked saves decisions again that a banned node had saved as the leader. This node has applied
// them, but new nodes could not.
func (l *leader) saveRevoked() error {
	l.mu.Lock()
	banned := l.banned
	l.banned = false
	l.mu.Unlock()
	if !banned {
		return nil
	}
	var err error
	for number, kept := l.builder.number, 0; err == nil && number > 0 && kept < enoughKept; number-- {
		var at followed
		if at, err = l.builder.followedAt(number); err != nil {
			break
		}
		path := format.DecisionPath(at.quorum, number)
		var all []storage.Revision
		if all, err = l.cfg.Store.Revisions(path); err != nil || slices.ContainsFunc(all, func(r storage.Revision) bool { return !r.Revoked }) {
			kept++
			continue
		}
		for _, r := range all[:min(len(all), 1)] {
			var text []byte
			if text, err = l.cfg.Store.Content(r.Hash); err == nil {
				_, err = l.cfg.Store.Save(l.ctx, storage.Draft{Kind: r.Kind, Path: path, Content: text, Author: r.Author, Message: r.Message})
			}
		}
	}
	if err != nil {
		l.mu.Lock()
		l.banned = true
		l.mu.Unlock()
	}
	return err
}

// due returns when a decision about saves is due.
func (l *leader) due() time.Duration {
	every := decideEvery
	switch {
	case l.main.upToDate():
		return time.Minute
	case l.eraser.isRewriting():
		return 0
	case l.backlog == otherAuthor:
		every = turnEvery
	case l.backlog == tooMany, l.cfg.Quorum.Requested(storage.Hash{}):
		every = wantedEvery
	case l.cfg.Quorum.Slow():
		every = slowEvery
	}
	return every - l.cfg.Clock().Sub(l.builder.appliedAt)
}

// decide makes a decision. The next step applies it.
func (l *leader) decide(d *format.Decision) time.Duration {
	if err := l.cfg.Quorum.Decide(d); err != nil && l.ctx.Err() == nil {
		l.log.Warn("no decision about the git branch main", "err", err)
		return time.Second
	}
	return 0
}

// logChange is a log with edits that main lacks, or one that a ban has cut.
type logChange struct {
	log   storage.LogID
	old   uint64
	upTo  uint64
	edits []placed
}

// placed is an edit and its sequence in the log.
type placed struct {
	at uint64
	storage.Revision
}

// errEnough ends the reading of a log.
var errEnough = errors.New("enough edits")

// changedLogs returns the logs that have changed since the last decision, each with a number of edits at most.
func (b *builder) changedLogs(most int) (all []logChange, err error) {
	vector, err := b.cfg.Store.CountedVector()
	if err != nil {
		return nil, err
	}
	for log, at := range vector {
		old, err := b.contained(log)
		if err != nil {
			return nil, err
		}
		a := logChange{log: log, old: old.Sequence, upTo: at.Sequence}
		if at.Sequence > old.Sequence {
			err = b.cfg.Store.Between(storage.Span{Log: log, After: old.Sequence, UpTo: at.Sequence}, func(at uint64, r storage.Revision) error {
				if len(a.edits) == most {
					return errEnough
				}
				a.edits = append(a.edits, placed{at, r})
				return nil
			})
		}
		if errors.Is(err, errEnough) {
			a.upTo, err = a.edits[most-1].at, nil
		}
		if err != nil {
			return nil, err
		}
		if len(a.edits) > 0 || at.Sequence < old.Sequence {
			all = append(all, a)
		}
	}
	slices.SortFunc(all, func(x, y logChange) int { return x.log.Compare(y.log) })
	return all, nil
}

// missing returns the logs with edits that main lacks; see changedLogs.
func (m *Main) missing(most int) ([]logChange, error) {
	m.mu.Lock()
	saves, included := m.saves, m.included
	m.mu.Unlock()
	if saves == included {
		return nil, nil
	}
	changed, err := m.builder.changedLogs(most)
	if err == nil && len(changed) == 0 {
		m.mu.Lock()
		m.included, m.pushed = saves, 0 // there may be more by now
		m.mu.Unlock()
	}
	return changed, err
}

// addLogs adds to a decision how far main is to contain the logs: as far as a majority of the voters
// has them. It adds nothing unless that includes the edits of the last push, whose ends the caller
// knows.
func (l *leader) addLogs(d *format.Decision, pushed map[storage.LogID]uint64) error {
	most := maxEdits + 1
	if pushed != nil { // all edits of a push go into one decision
		most = math.MaxInt
	}
	changed, err := l.main.missing(most)
	if err != nil || len(changed) == 0 {
		return err
	}
	spans := make([]storage.Span, len(changed))
	for i, a := range changed {
		spans[i] = storage.Span{Log: a.log, After: min(a.old, a.upTo), UpTo: a.upTo}
	}
	synced, err := l.cfg.Quorum.Synced(l.ctx, spans)
	if err != nil {
		return err
	}
	for i, a := range changed {
		if synced[i] < min(pushed[a.log], a.upTo) {
			return nil
		}
	}
	next := cut{last: math.MaxUint64}
	if pushed == nil {
		next = nextCut(changed)
	}
	last := next.last
	l.backlog = next.backlog
	for i, a := range changed {
		end := min(a.upTo, synced[i])
		if first := slices.IndexFunc(a.edits, func(e placed) bool { return e.Arrival > last }); first >= 0 {
			end = min(end, a.edits[first].at-1)
		}
		none := len(a.edits) == 0 || a.edits[0].at > end
		if none && a.upTo >= a.old { // otherwise a ban has cut the log
			continue
		}
		head := format.LogHead{Log: a.log, Sequence: end}
		if end > 0 {
			if head.Tip, err = l.cfg.Store.TipAt(storage.LogPlace{Log: a.log, Sequence: end}); err != nil {
				return err
			}
		}
		d.Logs = append(d.Logs, head)
	}
	return nil
}

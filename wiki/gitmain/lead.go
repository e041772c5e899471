package gitmain

import (
	"errors"
	"math"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// lead makes the next decision if this node is the leader. It returns when to look again.
func (m *Main) lead() time.Duration {
	if _, err := m.missing(1); err != nil { // waiting fetches go on if nothing is missing
		m.log.Warn("look for edits that the git branch main lacks", "err", err)
	}
	quorum, last, leading := m.cfg.Quorum.Leading()
	if !leading {
		m.stuckSince = time.Time{}
		return time.Minute
	}
	if last != m.number || quorum != m.quorum && quorum.First != m.number+1 {
		return m.leadAgain()
	}
	m.stuckSince = time.Time{}
	if err := m.saveRevoked(); err != nil {
		m.log.Warn("decisions of a banned node not saved again yet", "err", err)
		return time.Second
	}
	pushed, err := m.savePushed()
	if err != nil {
		m.log.Warn("changes of a git push not saved yet", "err", err)
		return retryEvery
	}
	tip, _ := m.repo.Tip()
	d := &format.Decision{Quorum: quorum, Number: m.number + 1, After: tip, Time: m.cfg.Clock().Unix(), Rules: m.cfg.Rules}
	if m.mustStateFingerprint(d) {
		m.stateFingerprint(d)
		return m.decide(d)
	}
	waits := time.Minute
	began := m.cfg.Clock()
	if pushed == nil {
		m.noteFarPushes()
		if d.Push, waits = m.nextPush(); d.Push != nil {
			d.Time, d.Rules = 0, 0
			m.turn = turn{reset: began}
			return m.decide(d)
		}
		if !m.rewriting.Load() && (m.isHeld() || m.isFarPushesTurn()) {
			return retryEvery
		}
		if due := m.due(); due > 0 {
			if due < time.Minute {
				due = min(due, wishEvery)
			}
			return min(due, waits)
		}
	}
	if err := m.addLogs(d, pushed); err != nil {
		m.log.Warn("no decision about the git branch main", "err", err)
		return time.Second
	}
	if len(d.Logs) > 0 {
		m.turn = turn{reset: began}
		m.nameResult(d)
		return m.decide(d)
	}
	if pushed != nil { // the voters will have the edits of the push in a moment
		return retryEvery
	}
	return min(waits, max(m.due(), 0)+retryEvery)
}

// stuckTime is how long a quorum may fail to go on with main before a new one does.
const stuckTime = 10 * time.Second

// leadAgain begins a new quorum if this one can't go on with main for some time. Its voters were restored from an old
// backup, two wikis were joined, or an erasure has ended the chain.
func (m *Main) leadAgain() time.Duration {
	now := m.cfg.Clock()
	if m.stuckSince.IsZero() {
		m.stuckSince = now
	}
	if now.Sub(m.stuckSince) < stuckTime && !m.mayRecoverAtOnce() {
		return time.Second
	}
	m.stuckSince, m.hurries = time.Time{}, false
	if m.rewriting.Load() {
		m.log.Info("the voters begin again where an erasure has ended the git branch main", "decisions", m.number)
	} else {
		m.log.Warn("the voters do not know all decisions about the git branch main; they begin again", "decisions", m.number)
	}
	if err := m.cfg.Quorum.Recover(m.number + 1); err != nil {
		m.log.Error("begin a new quorum for git", "err", err)
	}
	return time.Second
}

// mayRecoverAtOnce reports whether this node has just followed an erasure, so that there is no decision to wait for. The wait
// also lets a leader notice that it is cut off, so it asks the voters instead.
func (m *Main) mayRecoverAtOnce() bool {
	if !m.hurries {
		return false
	}
	_, err := m.cfg.Quorum.Synced(m.ctx, []storage.Span{{Log: m.cfg.Store.OwnLog()}})
	return err == nil
}

// enoughKept is how many decisions that still count end the search for revoked ones.
const enoughKept = 20

// saveRevoked saves decisions again that a banned node had saved as the leader. This node has applied
// them, but new nodes could not.
func (m *Main) saveRevoked() error {
	m.mu.Lock()
	banned := m.banned
	m.banned = false
	m.mu.Unlock()
	if !banned {
		return nil
	}
	var err error
	for number, kept := m.number, 0; err == nil && number > 0 && kept < enoughKept; number-- {
		var at followed
		if at, err = m.followedAt(number); err != nil {
			break
		}
		path := format.DecisionPath(at.quorum, number)
		var all []storage.Revision
		if all, err = m.cfg.Store.Revisions(path); err != nil || slices.ContainsFunc(all, func(r storage.Revision) bool { return !r.Revoked }) {
			kept++
			continue
		}
		for _, r := range all[:min(len(all), 1)] {
			var text []byte
			if text, err = m.cfg.Store.Content(r.Hash); err == nil {
				_, err = m.cfg.Store.Save(m.ctx, storage.Draft{Kind: r.Kind, Path: path, Content: text, Author: r.Author, Message: r.Message})
			}
		}
	}
	if err != nil {
		m.mu.Lock()
		m.banned = true
		m.mu.Unlock()
	}
	return err
}

// due returns when a decision about saves is due.
func (m *Main) due() time.Duration {
	every := decideEvery
	switch {
	case m.upToDate():
		return time.Minute
	case m.rewriting.Load():
		return 0
	case m.atAuthor:
		every = turnEvery
	case m.behind, m.cfg.Quorum.Requested(storage.Hash{}):
		every = wantedEvery
	case m.cfg.Quorum.Slow():
		every = slowEvery
	}
	return every - m.cfg.Clock().Sub(m.decided)
}

// isAwaited reports whether a git client or an erasure may be waiting for main.
func (m *Main) isAwaited() bool {
	m.mu.Lock()
	pushes, unserved := slices.Clone(m.requests), m.failed != nil
	mustForget := m.erased.set != m.cfg.Store.Erased() && m.forgets.Load() > 0
	m.mu.Unlock()
	return unserved || mustForget || m.fetches.Load() > 0 || m.cfg.Quorum.Requested(storage.Hash{}) ||
		slices.ContainsFunc(pushes, func(r request) bool { return m.cfg.Quorum.Requested(r.push.Tip) })
}

// decide makes a decision. The next step applies it.
func (m *Main) decide(d *format.Decision) time.Duration {
	if err := m.cfg.Quorum.Decide(d); err != nil && m.ctx.Err() == nil {
		m.log.Warn("no decision about the git branch main", "err", err)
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
func (m *Main) changedLogs(most int) (all []logChange, err error) {
	vector, err := m.cfg.Store.CountedVector()
	if err != nil {
		return nil, err
	}
	for log, at := range vector {
		old, err := m.contained(log)
		if err != nil {
			return nil, err
		}
		a := logChange{log: log, old: old.Sequence, upTo: at.Sequence}
		if at.Sequence > old.Sequence {
			err = m.cfg.Store.Between(storage.Span{Log: log, After: old.Sequence, UpTo: at.Sequence}, func(at uint64, r storage.Revision) error {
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
	slices.SortFunc(all, func(a, b logChange) int { return a.log.Compare(b.log) })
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
	changed, err := m.changedLogs(most)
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
func (m *Main) addLogs(d *format.Decision, pushed map[storage.LogID]uint64) error {
	most := maxEdits + 1
	if pushed != nil { // all edits of a push go into one decision
		most = math.MaxInt
	}
	changed, err := m.missing(most)
	if err != nil || len(changed) == 0 {
		return err
	}
	spans := make([]storage.Span, len(changed))
	for i, a := range changed {
		spans[i] = storage.Span{Log: a.log, After: min(a.old, a.upTo), UpTo: a.upTo}
	}
	synced, err := m.cfg.Quorum.Synced(m.ctx, spans)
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
	m.behind, m.atAuthor = last != math.MaxUint64, next.atAuthor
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
			if head.Tip, err = m.cfg.Store.TipAt(storage.LogPlace{Log: a.log, Sequence: end}); err != nil {
				return err
			}
		}
		d.Logs = append(d.Logs, head)
	}
	return nil
}

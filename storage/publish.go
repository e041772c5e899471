package storage

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
)

// Committed is a commit that this node has added to its logs.
type Committed struct {
	*Commit
	Content []byte   // do not modify; see also [Config].Bulk
	At      LogPlace // its log, or its branch if the log has a fork, and the sequence there
	Fork    *Fork    // set if this commit has split a branch
	Arrival uint64   // local number; parents come before their children
	Heads   []Head   // heads of the path after this commit
	Own     bool     // saved here
	Hidden  bool     // invalid, revoked by a ban, or an erased record; it changes no page

	MembersChanged bool        // the members may have changed with this commit
	Moved          []PathHeads // other paths whose heads changed because the members changed
}

// publisher reports durable commits to watchers, in the order of arrival.
type publisher struct {
	mu       sync.Mutex
	queue    []publication // applied, but not synced yet
	counters counters
	vector   map[LogID]Position
	watchers []*watcher
	arrival  atomic.Uint64 // copy of counters.arrival, readable without mu
}

type publication struct {
	commits  []Committed
	counters counters
}

type watcher struct{ fn func([]Committed) }

// Position is the end of a log on this node.
type Position struct {
	Sequence uint64
	Tip      Hash
	Closed   bool // the log has a fork here; later commits are in branches
}

func (p *publisher) init(c counters, logs *logTable) {
	p.counters = c
	p.arrival.Store(p.counters.arrival)
	p.vector = make(map[LogID]Position, len(logs.ends))
	for id, l := range logs.ends {
		p.vector[id] = Position{l.sequence, l.tip, logs.branches[id].closed}
	}
}

// enqueue adds a batch that was applied. The caller holds Store.mu, so batches are in the
// order of arrival.
func (p *publisher) enqueue(commits []Committed, c counters) {
	if len(commits) == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue = append(p.queue, publication{commits, c})
}

// publish reports all commits up to an arrival to the watchers. All of them are durable
// when a later one is, because they share one write-ahead log.
func (s *Store) publish(arrival uint64) {
	p := &s.pub
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.queue) > 0 && p.queue[0].counters.arrival <= arrival {
		batch := p.queue[0]
		p.queue[0] = publication{}
		p.queue = p.queue[1:]
		p.counters = batch.counters
		for _, c := range batch.commits {
			if c.Fork != nil {
				p.vector[c.Fork.Log], p.vector[c.Fork.Branch] = c.Fork.Kept, c.Fork.Moved
			}
			p.vector[c.At.Log] = Position{c.At.Sequence, c.Hash, false}
		}
		s.recovery.losses.noteBatch(batch.commits)
		p.arrival.Store(batch.counters.arrival)
		for _, w := range p.watchers {
			w.fn(batch.commits)
		}
	}
}

// stop removes the watchers, and waits for those that run.
func (p *publisher) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.watchers = nil
}

// Watch calls fn with new commits, in the order of arrival and after the sync. fn runs
// inside the save, so it must be quick. It may read commits and heads. It must not call
// cancel or other methods of the store, because they wait for fn. After cancel returns, fn
// is not called again.
func (s *Store) Watch(fn func([]Committed)) (cancel func()) {
	_, cancel = s.WatchVector(fn)
	return cancel
}

// WatchVector is Watch. It also returns the vector to which the first call of fn adds.
func (s *Store) WatchVector(fn func([]Committed)) (vector map[LogID]Position, cancel func()) {
	p, w := &s.pub, &watcher{fn}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.watchers = append(p.watchers, w)
	return maps.Clone(p.vector), func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.watchers = slices.DeleteFunc(slices.Clone(p.watchers), func(x *watcher) bool { return x == w })
	}
}

// Vector returns the last durable sequence of each log.
func (s *Store) Vector() map[LogID]uint64 {
	s.pub.mu.Lock()
	defer s.pub.mu.Unlock()
	v := make(map[LogID]uint64, len(s.pub.vector))
	for id, at := range s.pub.vector {
		v[id] = at.Sequence
	}
	return v
}

// Position returns the end of one log.
func (s *Store) Position(log LogID) Position {
	s.pub.mu.Lock()
	defer s.pub.mu.Unlock()
	return s.pub.vector[log]
}

// Stats are totals of the store. All but the last three count only durable, visible commits.
type Stats struct {
	Pages      uint64 // pages that are not deleted
	Files      uint64
	Commits    uint64 // commits of pages and files
	Digest     Digest
	Arrival    uint64 // arrival of the last commit
	Pending    int    // pending commits
	Incomplete int    // files with missing chunks
	Regressed  bool   // acknowledged saves are missing; see [Losses]
}

// Stats returns the totals.
func (s *Store) Stats() Stats {
	loss := s.recovery.losses.Now()
	s.mu.Lock()
	pending, incomplete := s.mu.pending.count, s.files.incomplete
	s.mu.Unlock()
	s.pub.mu.Lock()
	defer s.pub.mu.Unlock()
	c := s.pub.counters
	return Stats{
		Pages: c.pages, Files: c.files, Commits: c.commits, Digest: c.digest, Arrival: c.arrival,
		Pending: pending, Incomplete: incomplete, Regressed: loss.Commits > 0,
	}
}

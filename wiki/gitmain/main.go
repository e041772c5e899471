package gitmain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// Quorum orders decisions among a few nodes, its voters.
type Quorum interface {
	// Leading returns the quorum that this node leads, and the number of its last decision, or false.
	Leading() (quorum format.QuorumID, last uint64, leads bool)
	// Recover begins a new quorum, whose first decision has a number.
	Recover(first uint64) error
	// Unavailable returns why no decisions can be made now, or nil.
	Unavailable() error
	// Synced returns the last sequence of each span that a majority of the voters has on disk.
	Synced(ctx context.Context, spans []storage.Span) ([]uint64, error)
	// Decide makes a decision known to all nodes, after a majority of the voters has stored it.
	Decide(d *format.Decision) error
	// Request asks the leader for a push, until done is called. Requested reports whether some node
	// that can be reached asks for it.
	Request(tip storage.Hash) (done func())
	Requested(tip storage.Hash) bool
	// Slow reports whether a node can be reached over slow links only.
	Slow() bool
	// Notify calls fn when this node begins to lead, or a push is requested, also by another node.
	Notify(fn func())
}

// Config configures a Main.
type Config struct {
	Store  *storage.Store
	Pages  *page.Service
	Quorum Quorum
	Dir    string // of the table
	Rules  uint64 // version of the merge rules
	Logger *slog.Logger
	Clock  func() time.Time // nil: time.Now
	// Readers keeps the message of a pushed commit from readers of only some of its pages. Nil: there are no rules.
	Readers *scoped.Readers
	// Copying returns the progress of a copy, during which decisions wait, or nil. Nil: the node never copies.
	Copying func() *api.Copy
	// OtherSite reports whether a node stands at another site, so that its pushes need a turn. Nil: none does.
	OtherSite func(storage.NodeID) bool
	// Needed reports whether this node has to build main although nobody uses it, because it may come to lead. It
	// is asked again when Quorum notifies. Nil: always.
	Needed func() bool
	// Unindexed returns how many commits the catalog or the search has yet to read. They go first. Nil: none.
	Unindexed func() uint64
	// Shortage returns an error for git's clients while the node has no room for the files of main, which is then
	// neither built nor served. Nil: it always has room.
	Shortage func() error
}

// env is what [Main] shares with its parts.
type env struct {
	cfg       Config
	log       *slog.Logger
	ctx       context.Context
	decisions decisionStore
	readOnly  bool // the disk was full at the start, so main stays as it is
	maxStep   int  // stepSize, except in tests

	// mu is one lock for all parts, because a client must see a table together with its erased set and its failure.
	mu sync.Mutex
}

// Main is the branch main on this node.
type Main struct {
	env
	// One goroutine runs these three in turn; see step. Each changes only its own fields, and publishes in those under mu.
	builder builder
	leader  leader
	eraser  eraser

	cancel   context.CancelFunc
	wg       sync.WaitGroup
	unwatch  []func()
	wake     chan struct{}
	checking chan struct{} // one push is checked at a time, because it needs memory
	fetches  atomic.Int32  // that wait for decisions to be applied
	mirrors  sync.Map      // address → error of the last push
	mirrored sync.Map      // address → its tip, or zero if that is not known

	notingPush     sync.Mutex    // see notePushed
	membersChanged chan struct{} // wakes keepPushed

	// mu guards these.
	failed   error         // why git is not served
	changed  chan struct{} // closed after each step
	saves    uint64        // changes of pages and files, as far as this node has heard of them
	included uint64        // main contains the changes up to this one
	pushed   uint64        // of the changes after it, those that came by pushes, so main shows them
	strays   uint64        // counts the decisions that have come out of turn
	prepared prepared      // the last push that was read
	merge    reconciliation
	// waitingSince is since when saves wait although no decision is applied, or zero.
	waitingSince time.Time
}

// newMain returns a branch without a table and without goroutines. Bans and quorums may have come while it was closed.
func newMain(cfg Config, log *slog.Logger) *Main {
	m := &Main{wake: make(chan struct{}, 1), checking: make(chan struct{}, 1), changed: make(chan struct{})}
	m.membersChanged = make(chan struct{}, 1)
	m.env = env{cfg: cfg, log: log, decisions: decisionStore{store: cfg.Store}, maxStep: stepSize}
	if cfg.Shortage == nil {
		m.cfg.Shortage = func() error { return nil }
	}
	m.builder = builder{env: &m.env, main: m, eraser: &m.eraser, reordered: true, late: make(map[format.QuorumID]uint64)}
	m.builder.blobs = lru.New[storage.Hash, storage.Hash](maxBlobs, nil)
	m.leader = leader{env: &m.env, main: m, builder: &m.builder, eraser: &m.eraser, banned: true}
	m.eraser = eraser{env: &m.env, main: m, builder: &m.builder}
	return m
}

// Open opens the branch and starts to follow the decisions.
func Open(cfg Config) (*Main, error) {
	m := newMain(cfg, cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler)))
	m.saves = 1
	m.readOnly, _ = cfg.Store.ReadOnly()
	if cfg.Clock == nil {
		m.cfg.Clock = time.Now
	}
	if err := errors.Join(os.RemoveAll(m.sideDir()), os.RemoveAll(m.builder.trashDir())); err != nil { // left by a crash
		return nil, fmt.Errorf("open git branch: %w", err)
	}
	if err := m.builder.openFirstTable(); err != nil {
		return nil, fmt.Errorf("open git branch: %w", err)
	}
	m.ctx, m.cancel = context.WithCancel(context.Background())
	if cfg.Copying == nil {
		m.cfg.Copying = func() *api.Copy { return nil }
	}
	if cfg.Unindexed == nil {
		m.cfg.Unindexed = func() uint64 { return 0 }
	}
	m.builder.start()
	m.unwatch = []func(){cfg.Store.Watch(m.committed), cfg.Store.WatchErased(m.wakeUp)}
	cfg.Quorum.Notify(m.wakeUp)
	m.wg.Go(m.run)
	m.wg.Go(m.reconcile)
	m.wg.Go(m.keepPushed)
	return m, nil
}

// openFile opens the content of an uploaded file.
func openFile(store *storage.Store, commit storage.Hash) (io.ReadCloser, error) {
	manifest, err := manifestOf(store, commit)
	if err != nil {
		return nil, err
	}
	return store.OpenFile(manifest), nil
}

func manifestOf(store *storage.Store, commit storage.Hash) (*storage.Manifest, error) {
	text, err := store.Content(commit)
	if err != nil {
		return nil, err
	}
	return storage.ParseManifest(text)
}

// Close ends the goroutine and closes the table.
func (m *Main) Close() error {
	for _, unwatch := range m.unwatch {
		unwatch()
	}
	m.mu.Lock() // see finishPushLater
	m.cancel()
	m.mu.Unlock()
	m.wg.Wait()
	m.builder.dropChanges()
	return m.builder.db.Close()
}

// Decisions returns the number of the last decision that this node has applied.
func (m *Main) Decisions() uint64 { return m.builder.applied.Load() }

// Repo returns the repository, or an error if git can't be served.
func (m *Main) Repo() (*gitrepo.Repo, error) {
	outdated := m.eraser.isOutdated(m.cfg.Store.Erased())
	repo, err := m.soundRepo()
	if err == nil && (outdated || m.eraser.isRewriting()) {
		err = m.whyRewriting()
	}
	return repo, cmp.Or(m.cfg.Shortage(), err)
}

// soundRepo is Repo without regard to erasures.
func (m *Main) soundRepo() (*gitrepo.Repo, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.failed == nil && m.builder.db.Err() != nil {
		return m.builder.repo, m.whyDamaged()
	}
	if m.failed == nil && m.lacksFormer() && time.Since(m.merge.since) < withholdTime {
		return m.builder.repo, errMerging
	}
	return m.builder.repo, m.failed
}

// committed gets each new commit. It runs inside saves.
func (m *Main) committed(all []storage.Committed) {
	m.mu.Lock()
	defer m.mu.Unlock()
	urgent := false
	for i := range all {
		c := &all[i]
		if c.MembersChanged {
			select {
			case m.membersChanged <- struct{}{}:
			default:
			}
		}
		switch {
		case c.Kind == storage.KindDecision:
			urgent = true
			q, number, err := format.ParseDecisionPath(c.Path)
			if number != m.builder.applied.Load()+1 || q != m.merge.quorum {
				m.merge.wanted = true
				m.strays++
			}
			if err == nil {
				m.builder.noteDecision(q, number)
			}
		case c.Kind == storage.KindPush && c.Path == archivePath():
			urgent = true
		case c.Kind == storage.KindPush:
			tip, err := storage.ParseHash(path.Base(c.Path)) // watchers get invalid commits, too
			if err == nil && !c.Hidden && c.Path == format.PushPath(tip) {
				m.leader.notePush(format.Push{Tip: tip, Pack: c.Hash}, c.Log.Node)
				urgent = true
			}
		case c.Kind == storage.KindBan:
			m.leader.noteBan()
			m.builder.noteMembers()
			urgent = true
			m.saves++
		case c.Kind.Listed() || c.MembersChanged:
			if c.MembersChanged {
				m.builder.noteMembers()
			}
			urgent = urgent || m.saves == m.included || c.MembersChanged
			m.saves++
			if h, err := storage.ParseHash(c.Import); err == nil && m.builder.repo.Has(h) {
				m.pushed++
			}
		}
	}
	if urgent {
		m.wakeUp()
	}
}

const (
	// maxRequests bounds the pushes that wait for a decision.
	maxRequests = 1000
	// maxLate bounds the quorums with late decisions.
	maxLate = 100
	// requestTime is how long a push stays known after its node has stopped to ask for it.
	requestTime = 30 * time.Second
	// wantedEvery is the shortest time between two decisions about saves while a git client waits for
	// them, and decideEvery without one. With slow links it is slowEvery, because a decision takes
	// 800 bytes on each link.
	wantedEvery = time.Second
	turnEvery   = 20 * time.Millisecond // after a decision that ended where the author changes
	decideEvery = 4 * time.Second
	slowEvery   = 30 * time.Second
	// retryEvery is the time after which the goroutine looks again for what it lacks.
	retryEvery = 100 * time.Millisecond
)

func (m *Main) wakeUp() {
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

// Stalled returns for how long main has not moved although saves wait for it, or 0.
func (m *Main) Stalled() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.waitingSince.IsZero() {
		return 0
	}
	return m.cfg.Clock().Sub(m.waitingSince)
}

// fail sets or clears why git is not served.
func (m *Main) fail(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil && m.ctx.Err() == nil && (m.failed == nil || m.failed.Error() != err.Error()) {
		m.log.Error("git branch main", "err", err)
	}
	m.failed = err
}

// await waits until done returns true, which it calls after each step. It returns false if ctx ends
// before.
func (m *Main) await(ctx context.Context, done func() bool) bool {
	for {
		m.mu.Lock()
		changed := m.changed
		m.mu.Unlock()
		if done() {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		case <-m.ctx.Done():
			return false
		}
	}
}

// pause waits for retryEvery, between two looks at what no step announces. It fails if ctx ends, or after Close.
func (m *Main) pause(ctx context.Context) error {
	select {
	case <-time.After(retryEvery):
	case <-ctx.Done():
	case <-m.ctx.Done():
	}
	return cmp.Or(ctx.Err(), m.ctx.Err())
}

// showsAll reports whether a clone has all that readers see.
func (m *Main) showsAll() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.saves == m.included+m.pushed
}

func (m *Main) upToDate() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.saves == m.included
}

// run applies decisions, and makes them while this node leads.
func (m *Main) run() {
	if !m.builder.awaitFirstUse() {
		return
	}
	for {
		old := m.builder.db
		known := old.Err() != nil
		wait := m.step()
		full := m.cfg.Store.DiskFull() || m.cfg.Shortage() != nil // then no other node is to blame
		m.mu.Lock()
		if m.saves == m.included || full {
			m.waitingSince = time.Time{}
		} else if m.waitingSince.IsZero() {
			m.waitingSince = m.cfg.Clock()
		}
		close(m.changed)
		m.changed = make(chan struct{})
		m.mu.Unlock()
		damaged := m.builder.db.Damaged()
		if known && m.builder.db == old { // the step could not replace it
			damaged = nil
		}
		timer := time.NewTimer(wait)
		select {
		case <-m.ctx.Done():
			timer.Stop()
			return
		case <-m.wake:
		case <-damaged:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// step does what can be done now. It returns when to look again, if nothing happens before.
func (m *Main) step() time.Duration {
	if wait, done := m.builder.build(); !done {
		return wait
	}
	m.fail(nil)
	return m.leader.lead()
}

// settle publishes where main stands, if all decisions are applied.
func (m *Main) settle(complete bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.merge.settled, m.merge.quorum = nil, m.builder.quorum
	if complete {
		m.merge.settled = m.builder.position()
	}
}

// isAwaited reports whether a git client or an erasure may be waiting for main.
func (m *Main) isAwaited() bool {
	m.mu.Lock()
	pushes, unserved := slices.Clone(m.leader.requests), m.failed != nil
	mustForget := m.eraser.view.set != m.cfg.Store.Erased() && m.eraser.forgets.Load() > 0
	m.mu.Unlock()
	return unserved || mustForget || m.fetches.Load() > 0 || m.cfg.Quorum.Requested(storage.Hash{}) ||
		slices.ContainsFunc(pushes, func(r request) bool { return m.cfg.Quorum.Requested(r.push.Tip) })
}

package gitmain

import (
	"context"
	"encoding/binary"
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
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/internal/pace"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/page"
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
	// Notify calls fn when this node begins to lead, or a push is requested.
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
}

// Main is the branch main on this node.
type Main struct {
	cfg      Config
	log      *slog.Logger
	ctx      context.Context
	cancel   context.CancelFunc
	wg       sync.WaitGroup
	unwatch  []func()
	wake     chan struct{}
	checking chan struct{} // one push is checked at a time, because it needs memory
	readOnly bool          // the disk was full at the start, so main stays as it is
	maxStep  int           // stepSize, except in tests

	// These belong to the goroutine.
	brake       *pace.Brake
	quorum      format.QuorumID // of the last decision
	number      uint64          // of the last decision
	decided     time.Time       // when the last decision was made here
	behind      bool            // there are more edits than fit into a decision
	atAuthor    bool            // it ended where the author changes
	remade      bool            // main was made again, because this node had computed another commit
	turn        turn
	proposed    proposal
	placeholder bool      // db is in memory; see openPlaceholder
	measured    time.Time // the free space
	stuckSince  time.Time // since when this node leads a quorum that can't go on
	saved       struct {  // the last push whose edits were saved, and the ends of their logs
		tip  storage.Hash
		ends map[storage.LogID]uint64
	}
	stated       fingerprint              // holds for the last decision
	stored       *storage.ErasedSet       // what the table has under erasedKey, if that is known
	goal         map[storage.LogID]uint64 // of a rewrite; see findGoal
	broken       bool                     // an erasure ends the chain at the last decision
	discarded    bool                     // this node has deleted its table for the present rewrite
	hurries      bool                     // and has begun no quorum since
	afterArchive bool                     // the last decision was an archive, which names no result

	mu       sync.Mutex
	db       *table.Table // only the goroutine replaces db and repo, so it reads them without mu
	repo     *gitrepo.Repo
	failed   error         // why git is not served
	changed  chan struct{} // closed after each step
	saves    uint64        // changes of pages and files, as far as this node has heard of them
	included uint64        // main contains the changes up to this one
	pushed   uint64        // of the changes after it, those that came by pushes, so main shows them
	banned   bool          // a ban may have revoked decisions
	// late has the first decision of each quorum that came after main had one of its number.
	late      map[format.QuorumID]uint64
	reordered bool // another quorum may be the most important one
	requests  []request
	prepared  prepared // the last push that was read
	merge     reconciliation
	// waitingSince is since when saves wait although no decision is applied, or zero.
	waitingSince time.Time
	erased       erasedView     // only the goroutine replaces this and forgetErr
	forgetErr    error          // why an outdated table is not deleted
	served       []storage.Hash // the commits of the last table that was deleted
	strays       uint64         // counts the decisions that have come out of turn

	forgets    atomic.Int32                      // calls of Forget that wait
	rewriting  atomic.Bool                       // main is not whole, because of an erasure
	unopened   atomic.Bool                       // the folder may hold a table that could not be opened
	sideErased atomic.Pointer[storage.ErasedSet] // under which the files of withSide were written, or nil
	gone       atomic.Pointer[gone]
	lastStated lastStated

	applying   atomic.Bool   // the goroutine applies decisions, or has not begun
	incomplete atomic.Bool   // the last decision that it tried lacks commits or files
	lacksSpace atomic.Bool   // see checkSpace
	used       atomic.Bool   // somebody has asked for main since the start
	deferred   atomic.Bool   // main waits for its first use, or for the end of the build that this has begun
	fetches    atomic.Int32  // that wait for decisions to be applied
	applied    atomic.Uint64 // copy of number
	mirrors    sync.Map      // address → error of the last push
}

// request is a push that waits for a decision of this node.
type request struct {
	push format.Push
	from storage.NodeID
	at   time.Time
}

// Open opens the branch and starts to follow the decisions.
func Open(cfg Config) (*Main, error) {
	m := &Main{cfg: cfg, log: cfg.Logger, wake: make(chan struct{}, 1), checking: make(chan struct{}, 1), changed: make(chan struct{}), saves: 1, banned: true, reordered: true, late: make(map[format.QuorumID]uint64)}
	m.maxStep = stepSize
	if cfg.Clock == nil {
		m.cfg.Clock = time.Now
	}
	if m.log == nil {
		m.log = slog.New(slog.DiscardHandler)
	}
	if err := errors.Join(os.RemoveAll(m.sideDir()), os.RemoveAll(m.trashDir())); err != nil { // left by a crash
		return nil, fmt.Errorf("open git branch: %w", err)
	}
	if err := m.openFirstTable(); err != nil {
		return nil, fmt.Errorf("open git branch: %w", err)
	}
	m.ctx, m.cancel = context.WithCancel(context.Background())
	if cfg.Copying == nil {
		m.cfg.Copying = func() *api.Copy { return nil }
	}
	if cfg.Unindexed == nil {
		m.cfg.Unindexed = func() uint64 { return 0 }
	}
	m.applying.Store(!m.readOnly)
	m.brake = pace.NewBrake(m.urgentWork, m.urgentProgress)
	m.unwatch = []func(){cfg.Store.Watch(m.committed), cfg.Store.WatchErased(m.wakeUp)}
	cfg.Quorum.Notify(m.wakeUp)
	m.wg.Go(m.run)
	m.wg.Go(m.reconcile)
	return m, nil
}

// load reads the state of a table, and makes it the current one.
func (m *Main) load(db *table.Table) error {
	state, err := db.Get([]byte{'S'})
	if err == nil && len(state) > 8 {
		m.number = binary.BigEndian.Uint64(state)
		m.quorum, err = format.ParseQuorumID(string(state[8:]))
	} else if errors.Is(err, table.ErrNotFound) {
		m.number, m.quorum, err = 0, format.QuorumID{}, nil
	}
	if err != nil {
		return err
	}
	m.applied.Store(m.number)
	repo, err := gitrepo.Open(db, m.openFile)
	if err != nil {
		return err
	}
	former, err := db.Get([]byte{'F'})
	if err != nil && !errors.Is(err, table.ErrNotFound) {
		return err
	}
	erased, err := m.loadErased(db)
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.erased = erased
	m.db, m.repo, m.merge = db, repo, reconciliation{wanted: true, since: time.Now()}
	for tip := range slices.Chunk(former, len(storage.Hash{})) {
		m.merge.former = append(m.merge.former, storage.Hash(tip))
	}
	return nil
}

// openFile opens the content of an uploaded file.
func (m *Main) openFile(commit storage.Hash) (io.ReadCloser, error) {
	manifest, err := m.manifest(commit)
	if err != nil {
		return nil, err
	}
	return m.cfg.Store.OpenFile(manifest), nil
}

func (m *Main) manifest(commit storage.Hash) (*storage.Manifest, error) {
	text, err := m.cfg.Store.Content(commit)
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
	m.cancel()
	m.wg.Wait()
	m.dropChanges()
	return m.db.Close()
}

// lastPush returns the commit of main before a push whose edits main does not contain yet, or nil.
func (m *Main) lastPush() (*storage.Hash, error) {
	value, err := m.db.Get([]byte{'P'})
	if errors.Is(err, table.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	base := storage.Hash(value)
	return &base, nil
}

// Decisions returns the number of the last decision that this node has applied.
func (m *Main) Decisions() uint64 { return m.applied.Load() }

// Repo returns the repository, or an error if git can't be served.
func (m *Main) Repo() (*gitrepo.Repo, error) {
	outdated := m.isOutdated(m.cfg.Store.Erased())
	repo, err := m.soundRepo()
	if err == nil && (outdated || m.rewriting.Load()) {
		err = m.whyRewriting()
	}
	return repo, err
}

// soundRepo is Repo without regard to erasures.
func (m *Main) soundRepo() (*gitrepo.Repo, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.failed == nil && m.db.Err() != nil {
		return m.repo, m.whyDamaged()
	}
	if m.failed == nil && m.lacksFormer() && time.Since(m.merge.since) < withholdTime {
		return m.repo, errMerging
	}
	return m.repo, m.failed
}

// committed gets each new commit. It runs inside saves.
func (m *Main) committed(all []storage.Committed) {
	m.mu.Lock()
	defer m.mu.Unlock()
	urgent := false
	for i := range all {
		c := &all[i]
		switch {
		case c.Kind == storage.KindDecision:
			urgent = true
			q, number, err := format.ParseDecisionPath(c.Path)
			if number != m.applied.Load()+1 || q != m.merge.quorum {
				m.merge.wanted = true
				m.strays++
			}
			if err == nil && number <= m.applied.Load() {
				if old := m.late[q]; len(m.late) < maxLate && (old == 0 || number < old) {
					m.late[q] = number
				}
			}
		case c.Kind == storage.KindPush && c.Path == archivePath():
			urgent = true
		case c.Kind == storage.KindPush:
			tip, err := storage.ParseHash(path.Base(c.Path)) // watchers get invalid commits, too
			if err == nil && !c.Hidden && c.Path == format.PushPath(tip) {
				m.requests = append(m.requests[max(len(m.requests)-maxRequests+1, 0):], request{format.Push{Tip: tip, Pack: c.Hash}, c.Log.Node, m.cfg.Clock()})
				urgent = true
			}
		case c.Kind == storage.KindBan:
			m.banned, m.reordered, urgent = true, true, true
			m.saves++
		case c.Kind.Listed() || c.MembersChanged:
			m.reordered = m.reordered || c.MembersChanged
			urgent = urgent || m.saves == m.included || c.MembersChanged
			m.saves++
			if h, err := storage.ParseHash(c.Import); err == nil && m.repo.Has(h) {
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
	// wishEvery is how often the leader looks whether a git client waits for a decision.
	wishEvery = 100 * time.Millisecond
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

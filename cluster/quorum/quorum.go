package quorum

import (
	"bytes"
	"cmp"
	"context"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Mesh connects the voters; *cluster.Node implements it.
type Mesh interface {
	// DialQuorum opens a connection to Serve of another node.
	DialQuorum(ctx context.Context, node storage.NodeID) (net.Conn, error)
	// Set and List share facts with all nodes.
	Set(kind replicated.Kind, key string, value []byte) error
	List(kind replicated.Kind) []*replicated.Entry
	// ListChanged returns a channel that is closed when List or Reachable may have other results.
	ListChanged() <-chan struct{}
	// Reachable returns all nodes that can be reached, this one included.
	Reachable() []storage.NodeID
	// LinkCost returns the time that an edit takes over the link of two nodes. It is very long if there is none.
	LinkCost(a, b storage.NodeID) time.Duration
	// Detour reports whether the link to a node is slow, and a faster way leads over another one. Votes would fill the
	// link.
	Detour(node storage.NodeID) bool
	// Distant reports whether a node can be reached over slow links only.
	Distant() bool
	// Joined reports whether this node has found the mesh that it has to join.
	Joined() bool
	// IsCarried reports whether only sticks reach a member, and HasCarried whether that may hold for any.
	IsCarried(node storage.NodeID) bool
	HasCarried() bool
}

// Config configures a Quorum.
type Config struct {
	Store *storage.Store
	Mesh  Mesh
	// Paths tells of slow lines and stated sites; *cluster.Node implements it. Nil means that there are none.
	Paths interface {
		PathTo(node storage.NodeID) mesh.Path
	}
	// Links tells round trips and bandwidth; cluster.Topology implements it. Nil means that they are unknown.
	Links interface {
		Between(a, b storage.NodeID) (roundTrip time.Duration, wide bool)
	}
	Dir    string // of Raft's log and votes
	Logger *slog.Logger
}

// Quorum is this node's part in the quorum: a voter or not.
type Quorum struct {
	// managing keeps manage out of a recovery, where it would find no voter, and begin a quorum of its own. It precedes mu.
	// It is a channel because it is held across timeouts, and a wait for a mutex would stop the clock of synctest.
	managing chan struct{}

	cfg    Config
	log    *slog.Logger
	self   storage.NodeID
	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu           sync.Mutex
	voter        *voter // nil if this node does not vote
	leads        bool   // it leads, and has saved all earlier decisions
	notify       func()
	askers       map[string]*asker
	stated       []byte               // the fact that this node has stated as the leader
	last         Status               // the last one with a leader
	unnamedSince time.Time            // since when the leader does not name this node as a voter
	asked        map[storage.Hash]int // requests of this node, by commit
	suspended    error                // see Suspended
	lastLed      time.Time            // when a leader was last known, or the start

	proposed atomic.Pointer[format.Decision] // the last one of Decide; Raft's log lacks its result

	connsMu sync.Mutex // may be taken while mu is held
	conns   map[*memberConn]storage.NodeID
	silent  map[storage.NodeID]silence

	// These are used by manage only.
	away  map[storage.NodeID]time.Time // since when the leader cannot reach a voter
	unfit map[storage.NodeID]unfit
	slow  map[storage.NodeID]time.Time // since when the link to a voter is slow
	short map[storage.NodeID]time.Time // since when a node lacks room for files

	noted          *voter    // see noteVoter
	misplacedSince time.Time // this node leads, although another site should vote
	polled         time.Time // when mustTakeOver last asked the other nodes
	lostLog        bool      // damaged state was set aside, so this node has voted before
}

// manageEvery is how often a node looks after its part in the quorum.
const manageEvery = time.Second

// Open takes up the part that this node had before, and looks after it. If it can't, the node goes on
// without; see [Quorum.Suspended].
func Open(cfg Config) (*Quorum, error) {
	q := &Quorum{cfg: cfg, log: cfg.Logger, self: cfg.Store.Node(), notify: func() {}, askers: make(map[string]*asker), asked: make(map[storage.Hash]int), unfit: make(map[storage.NodeID]unfit), conns: make(map[*memberConn]storage.NodeID), silent: make(map[storage.NodeID]silence)}
	if q.log == nil {
		q.log = slog.New(slog.DiscardHandler)
	}
	q.ctx, q.cancel = context.WithCancel(context.Background())
	q.managing = make(chan struct{}, 1)
	q.lastLed = time.Now()
	q.checkDisk()
	q.wg.Go(q.run)
	q.wg.Go(q.watchRequests)
	return q, nil
}

// Close ends the part in the quorum until the next start.
func (q *Quorum) Close() error {
	q.cancel()
	q.wg.Wait()
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, a := range q.askers {
		a.close()
	}
	return q.stopVoting()
}

func (q *Quorum) run() {
	tick := time.NewTicker(manageEvery)
	defer tick.Stop()
	attempts := task.NewAttempts("manage the quorum for git", q.log)
	for {
		if err := q.manage(); q.ctx.Err() == nil {
			attempts.Note(err)
		}
		var leads <-chan bool
		q.mu.Lock()
		if q.voter != nil {
			leads = q.voter.raft.LeaderCh()
		}
		q.mu.Unlock()
		select {
		case <-q.ctx.Done():
			return
		case <-tick.C:
		case <-leads:
		}
	}
}

// manage looks after the part of this node.
func (q *Quorum) manage() error {
	q.managing <- struct{}{}
	defer func() { <-q.managing }()
	q.pruneConns()
	if !q.checkDisk() {
		return nil // Suspended has the reason
	}
	v := q.current()
	q.noteVoter(v)
	switch {
	case q.mustTakeOver(v):
		q.takeOver()
	case v == nil:
		if q.mayFound() {
			return q.found(format.QuorumID{Term: 1, First: 1, Founder: q.self})
		}
		if q.isAlone() { // after a restore
			q.takeOver()
		}
	case v.raft.State() == raft.Leader:
		if q.superseded(v) {
			q.leave("another quorum is responsible")
			return nil
		}
		return q.lead(v)
	default:
		q.setLeads(false)
		v.dropSaved(q.cfg.Store)
		switch {
		case q.dismissed() || q.superseded(v):
			q.leave("other nodes vote now")
		case v.raft.LastIndex() == 0 && q.mayFound():
			q.leave("its first start was cut off")
		case v.catchingUp.Load():
			q.finishCatchUp(v)
		}
	}
	return nil
}

// noteVoter notifies once of each start of Raft.
func (q *Quorum) noteVoter(v *voter) {
	started := v != nil && v != q.noted
	q.noted = v
	q.mu.Lock()
	notify := q.notify
	q.mu.Unlock()
	if started {
		notify()
	}
}

func (q *Quorum) pathTo(node storage.NodeID) mesh.Path {
	if q.cfg.Paths == nil {
		return mesh.Path{Next: node}
	}
	return q.cfg.Paths.PathTo(node)
}

func (q *Quorum) current() *voter {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.voter
}

// InRaft reports whether this node votes, or gets Raft's log in order to. So it may come to lead.
func (q *Quorum) InRaft() bool { return q.current() != nil }

func (q *Quorum) setLeads(leads bool) {
	q.mu.Lock()
	changed, notify := q.leads != leads, q.notify
	q.leads = leads
	q.mu.Unlock()
	if !leads {
		q.announce(nil)
	}
	if changed {
		notify()
	}
}

// announce states the fact that this node leads, or takes it back.
func (q *Quorum) announce(value []byte) {
	q.mu.Lock()
	same := bytes.Equal(q.stated, value)
	q.mu.Unlock()
	if same {
		return
	}
	if err := q.cfg.Mesh.Set(replicated.KindQuorum, "", value); err != nil {
		q.log.Error("state who leads the quorum", "err", err)
		return // the next call tries again
	}
	q.mu.Lock()
	q.stated = value
	q.mu.Unlock()
}

// mayFound reports whether this node has to begin the first quorum: it is the founder of the mesh, and
// there is no quorum.
func (q *Quorum) mayFound() bool {
	if q.lostLog || !q.cfg.Mesh.Joined() || len(q.cfg.Mesh.List(replicated.KindQuorum)) > 0 {
		return false
	}
	if all, err := q.cfg.Store.Quorums(); err != nil || len(all) > 0 {
		return false
	}
	return q.self == q.founder()
}

// founder returns the member through which the others have joined.
func (q *Quorum) founder() storage.NodeID {
	return slices.MinFunc(q.cfg.Store.Members(), func(a, b storage.NodeID) int {
		return cmp.Or(cmp.Compare(q.cfg.Store.Distance(a), q.cfg.Store.Distance(b)), a.Compare(b))
	})
}

// isAlone reports whether this node is the only member of the mesh.
func (q *Quorum) isAlone() bool { return q.cfg.Mesh.Joined() && len(q.cfg.Store.Members()) == 1 }

// superseded reports whether a more important quorum has a leader. This happens after two wikis were joined,
// and after a recovery.
func (q *Quorum) superseded(v *voter) bool {
	best, node := q.leader()
	return !node.IsZero() && q.cfg.Store.CompareQuorums(best.quorum, v.id) < 0
}

// leader returns what the leader of the most important quorum states, and which node it is. Without a leader, both
// are zero.
func (q *Quorum) leader() (best fact, node storage.NodeID) {
	for _, e := range q.cfg.Mesh.List(replicated.KindQuorum) {
		f, err := parseFact(e.Value)
		if err != nil {
			continue
		}
		if node.IsZero() || cmp.Or(q.cfg.Store.CompareQuorums(f.quorum, best.quorum), cmp.Compare(best.term, f.term)) < 0 {
			best, node = f, e.Owner
		}
	}
	return best, node
}

// lead publishes what other leaders have left, then looks after the voters.
func (q *Quorum) lead(v *voter) error {
	q.mu.Lock()
	leads := q.leads
	q.mu.Unlock()
	if !leads {
		if err := v.raft.Barrier(decideTime).Error(); err != nil {
			return err
		}
		q.away, q.slow, q.short, q.misplacedSince = nil, nil, nil, time.Time{}
	}
	for _, e := range v.state.open() {
		if err := q.publish(&e); err != nil {
			return err
		}
	}
	v.dropSaved(q.cfg.Store)
	members := v.members()
	q.announce(fact{v.id, v.raft.CurrentTerm(), voterIDs(members)}.encode())
	q.setLeads(v.raft.State() == raft.Leader)
	return q.changeVoters(v, members)
}

// publish saves a decision as a commit, unless it is one already.
func (q *Quorum) publish(e *entry) error {
	saved, err := isSaved(q.cfg.Store, e)
	if err != nil || saved {
		return err
	}
	d := q.proposed.Load()
	if d == nil || entryOf(d) != *e {
		d = &format.Decision{} // of another leader, so its result is not known
	}
	_, err = q.cfg.Store.Save(q.ctx, storage.Draft{
		Kind: storage.KindDecision, Path: e.Path, Content: []byte(e.Text), Author: storage.Ident{Name: "erwik"}, Message: d.Message(),
	})
	return err
}

// Notify calls fn when this node joins Raft, begins or ends to lead, and when it requests a push. While it leads, it
// also does when another node requests one.
func (q *Quorum) Notify(fn func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.notify = fn
}

package quorum

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
)

// voter is a running instance of Raft.
type voter struct {
	id    format.QuorumID // the quorum in which it votes
	raft  *raft.Raft
	layer *layer
	net   *quietTransport
	db    *table.Table
	state *state

	logs       *raftStore
	snapshots  raft.SnapshotStore
	pacing     sync.WaitGroup // ends when layer is closed
	verified   time.Time      // when manage last verified the snapshot
	catchingUp atomic.Bool    // see catchingUpKey
}

// The settings of Raft. quiet.go says how an idle quorum departs from them.
const (
	electionTime = time.Second
	// leaseTime is the most that Raft allows. It covers the pause between two heartbeats, farTrip and a queue.
	leaseTime = electionTime
	// commitTime is how often an idle leader repeats its commit index. New entries are sent at once.
	commitTime    = 250 * time.Millisecond
	snapshotAfter = 512 // entries
	keptEntries   = 128
	connections   = 2 // open connections to each voter
)

// join starts Raft, unless it runs. The node does not vote before the leader of the quorum adds it.
func (q *Quorum) join(id format.QuorumID) (*layer, error) {
	how := joinAsNew
	if q.Status().Voter {
		how = joinAsVoter
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.ctx.Err() != nil {
		return nil, q.ctx.Err()
	}
	if q.suspended != nil {
		return nil, q.suspended
	}
	if q.voter == nil {
		v, err := q.start(id, how)
		if err != nil {
			return nil, fmt.Errorf("open quorum in %s: %w", q.cfg.Dir, err)
		}
		q.voter = v
	}
	return q.voter.layer, nil
}

// found begins a quorum with this node as its only voter. Once it leads, it gives the quorum its name.
func (q *Quorum) found(id format.QuorumID) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.suspended != nil {
		return q.suspended
	}
	v, err := q.start(id, bootstrap)
	if err == nil {
		q.voter = v
	}
	return err
}

// quorumKey is the key of the quorum's name.
var quorumKey = []byte("quorum")

// startMode says with which state Raft starts.
type startMode int

const (
	resume      startMode = iota // what this node had before, with the quorum's name
	bootstrap                    // as the only voter of a new quorum
	joinAsNew                    // empty, until the leader adds it
	joinAsVoter                  // empty, although the leader counts on its vote
)

// start starts Raft. The caller holds mu.
func (q *Quorum) start(id format.QuorumID, how startMode) (_ *voter, err error) {
	log := hclog.New(&hclog.LoggerOptions{Name: "raft", Level: hclog.Warn, Output: logWriter{q.log}, DisableTime: true})
	v := &voter{id: id, state: &state{}}
	v.layer = newLayer(q, v)
	if v.db, err = table.Open(filepath.Join(q.cfg.Dir, "log"), nil, q.log); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, v.layer.Close(), v.db.Close())
		}
	}()
	if v.snapshots, err = raft.NewFileSnapshotStoreWithLogger(q.cfg.Dir, 1, log); err != nil {
		return nil, err
	}
	if err := v.openLog(q.cfg.Dir); err != nil {
		return nil, err
	}
	v.logs.written = func() { q.cfg.Store.Losses().LeaveTrace(q.cfg.Dir) }
	if err := v.loadRole(how); err != nil {
		return nil, err
	}
	v.state.kept.Last = v.id.First - 1
	v.net = newQuietTransport(&raft.NetworkTransportConfig{Stream: v.layer, MaxPool: connections, Timeout: decideTime, Logger: log})
	cfg := raft.DefaultConfig()
	cfg.LocalID, cfg.Logger, cfg.NoLegacyTelemetry = raft.ServerID(q.self.String()), log, true
	cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLeaseTimeout = electionTime, electionTime, leaseTime
	cfg.CommitTimeout = commitTime
	cfg.SnapshotThreshold, cfg.TrailingLogs = snapshotAfter, keptEntries
	if how == bootstrap {
		only := raft.Configuration{Servers: []raft.Server{{ID: cfg.LocalID, Address: raft.ServerAddress(cfg.LocalID)}}}
		if err = raft.BootstrapCluster(cfg, v.logs, v.logs, v.snapshots, v.net, only); err != nil {
			return nil, errors.Join(err, v.net.Close())
		}
	}
	if v.raft, err = raft.NewRaft(cfg, v.state, v.logs, v.logs, v.snapshots, v.net); err != nil {
		return nil, errors.Join(err, v.net.Close())
	}
	v.pacing.Go(func() { q.pace(v) })
	return v, nil
}

// openLog reads the log, and checks that it continues the snapshot.
func (v *voter) openLog(dir string) (err error) {
	if v.logs, err = openStore(v.db); err != nil {
		return err
	}
	if err := v.logs.checkMark(filepath.Join(dir, markName)); err != nil {
		return err
	}
	index, err := verifySnapshot(v.snapshots, dir)
	if err != nil {
		return err
	}
	v.verified = time.Now()
	return v.logs.checkAfter(index)
}

// loadRole stores and reads in which quorum this node votes, and whether it has to catch up first.
func (v *voter) loadRole(how startMode) (err error) {
	if how == joinAsVoter { // before the name, without which the folder is dropped
		if err := v.logs.SetUint64([]byte(catchingUpKey), 1); err != nil {
			return err
		}
	}
	catchingUp, err := v.logs.GetUint64([]byte(catchingUpKey))
	if err != nil && !errors.Is(err, errNoValue) {
		return err
	}
	v.catchingUp.Store(catchingUp == 1)
	if how != resume {
		return v.logs.Set(quorumKey, []byte(v.id.String()))
	}
	v.id, err = v.logs.quorum()
	return err
}

// stopVoting ends Raft. The caller holds mu, so it must not wait for a silent node. Raft would, before it closes its
// transport itself.
func (q *Quorum) stopVoting() error {
	v := q.voter
	if v == nil {
		return nil
	}
	q.voter, q.leads, q.unnamedSince = nil, false, time.Time{}
	defer v.pacing.Wait()
	stopped := v.raft.Shutdown()
	err := v.net.Close() // and with it the layer
	return errors.Join(err, stopped.Error(), v.db.Close())
}

// leave ends Raft for good.
func (q *Quorum) leave(why string) {
	q.setLeads(false)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.log.Info("this node does not vote about git any more", "why", why)
	if err := errors.Join(q.stopVoting(), os.RemoveAll(q.cfg.Dir)); err != nil {
		q.log.Error("leave the quorum", "err", err)
	}
}

// Recover begins a new quorum with this node as its only voter, after most voters were lost for good.
// next is the number of the first decision that it makes.
func (q *Quorum) Recover(next uint64) error {
	q.managing <- struct{}{}
	defer func() { <-q.managing }()
	return q.beginAnew(next)
}

// beginAnew is Recover for a caller that holds managing.
func (q *Quorum) beginAnew(next uint64) error {
	best, _ := q.leader()
	known := []format.QuorumID{best.quorum}
	if v := q.current(); v != nil {
		known = append(known, v.id)
	}
	all, err := q.cfg.Store.Quorums(known...)
	if err != nil {
		return err
	}
	id := format.QuorumID{Term: 1, First: next, Founder: q.self}
	for _, other := range all {
		if other.Term == math.MaxUint64 { // only a hostile member writes this
			return fmt.Errorf("begin a new quorum: %s has the highest possible term; ban its node", other.Founder.Short())
		}
		id.Term = max(id.Term, other.Term+1)
	}
	if q.current() != nil {
		q.leave("it begins a new quorum")
	}
	return q.found(id)
}

// member is a node in Raft's configuration.
type member struct {
	id    string
	votes bool
}

func (v *voter) members() (all []member) {
	f := v.raft.GetConfiguration()
	if f.Error() != nil {
		return nil
	}
	for _, s := range f.Configuration().Servers {
		all = append(all, member{string(s.ID), s.Suffrage == raft.Voter})
	}
	return all
}

func voterIDs(members []member) (all []string) {
	for _, m := range members {
		if m.votes {
			all = append(all, m.id)
		}
	}
	return all
}

// dropSaved forgets decisions that this node has as commits.
func (v *voter) dropSaved(store *storage.Store) {
	for _, e := range v.state.open() {
		if saved, err := isSaved(store, &e); err != nil || !saved {
			return
		}
		v.state.saved(e.Number)
	}
}

// maxCopies bounds the decisions that are read for one number.
const maxCopies = 100

// isSaved reports whether this node has a decision as a commit. After a voter was restored from an old backup, its
// quorum can have another decision of the same number.
func isSaved(store *storage.Store, e *entry) (bool, error) {
	found, err := store.History(e.Path, 0, maxCopies)
	for _, r := range found {
		text, err := store.Content(r.Hash)
		if err != nil || string(text) == e.Text {
			return err == nil, err
		}
	}
	return false, err
}

// logWriter passes Raft's warnings to the log for developers, because most of them are about nodes
// that have stopped.
type logWriter struct{ log *slog.Logger }

func (w logWriter) Write(b []byte) (int, error) {
	w.log.Debug("raft", "message", strings.TrimSpace(string(b)))
	return len(b), nil
}

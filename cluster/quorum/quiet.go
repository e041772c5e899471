package quorum

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// An idle leader of hashicorp/raft sends each follower nine requests a second that say nothing new. That rate follows
// from its lease, which cannot change while Raft runs. So the transport
// leaves most of these requests out, and repeats the follower's last answer to Raft.
//
// That is safe: a request without entries commits nothing, and no read relies on the lease. A leader that is cut off
// merely steps down quietEvery later.

const (
	// quietEvery is the time between two heartbeats of an idle leader.
	quietEvery = 2 * time.Second
	// quietTimeout is how long a follower waits for one.
	quietTimeout = quietEvery + electionTime
	// paceEvery is how soon after a change a voter looks which of the two paces holds. A follower must notice a quiet
	// leader within electionTime, and a new leader must be back at Raft's own pace within half of leaseTime.
	paceEvery = leaseTime / 4
)

// quietTransport is Raft's transport. While it is quiet, it sends a follower nothing that it has just confirmed.
type quietTransport struct {
	*raft.NetworkTransport
	quiet atomic.Bool

	mu        sync.Mutex
	confirmed map[raft.ServerID]confirmation
}

// confirmation is the last successful exchange with a follower.
type confirmation struct {
	at       time.Time // when the request left
	position position  // of the last request of that term that was no mere heartbeat
	response raft.AppendEntriesResponse
}

// position is all that a request without entries says besides its term. It is zero in a heartbeat.
type position struct{ index, term, committed uint64 }

func newQuietTransport(cfg *raft.NetworkTransportConfig) *quietTransport {
	cfg.MaxRPCsInFlight = 1 // a pipeline would bypass AppendEntries, and decisions are made one by one anyway
	return &quietTransport{NetworkTransport: raft.NewNetworkTransportWithConfig(cfg), confirmed: map[raft.ServerID]confirmation{}}
}

// AppendEntries implements raft.Transport.
func (t *quietTransport) AppendEntries(id raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	at := position{request.PrevLogEntry, request.PrevLogTerm, request.LeaderCommitIndex}
	heartbeat := at == position{} && len(request.Entries) == 0
	t.mu.Lock()
	last := t.confirmed[id]
	t.mu.Unlock()
	repeats := len(request.Entries) == 0 && request.Term == last.response.Term && (heartbeat || at == last.position)
	if repeats && t.quiet.Load() && time.Since(last.at) < quietEvery {
		*response = last.response
		return nil
	}

	sent := time.Now()
	err := t.NetworkTransport.AppendEntries(id, to, request, response)
	t.mu.Lock()
	defer t.mu.Unlock()
	if err != nil || !response.Success {
		delete(t.confirmed, id)
		return err
	}
	if last = t.confirmed[id]; heartbeat && last.response.Term == response.Term {
		at = last.position
	}
	t.confirmed[id] = confirmation{at: sent, position: at, response: *response}
	return nil
}

// pace keeps a leader quiet while all members of Raft can be reached, and a follower patient while its leader can.
// It returns when the voter stops.
func (q *Quorum) pace(v *voter) {
	observed := make(chan raft.Observation, 1) // Raft reports each change of its state, its leader and its followers
	v.raft.RegisterObserver(raft.NewObserver(observed, false, nil))
	for {
		listed := q.cfg.Mesh.ListChanged()
		holds := q.setPace(v)
		select {
		case <-v.layer.ctx.Done():
			return
		case <-time.After(paceEvery): // in a large mesh, the lists may change all the time
		}
		select {
		case <-v.layer.ctx.Done():
			return
		case <-observed:
		case <-listed:
		case <-time.After(holds - paceEvery):
		}
	}
}

// setPace chooses one of the two paces. It returns how long that choice holds, unless Raft or the mesh reports a change.
func (q *Quorum) setPace(v *voter) (holds time.Duration) {
	state, members := v.raft.State(), v.members()
	reachable := map[string]bool{} // by the names in Raft
	for _, id := range q.cfg.Mesh.Reachable() {
		reachable[id.String()] = true
	}
	someAway := slices.ContainsFunc(members, func(m member) bool { return !reachable[m.id] })
	v.net.quiet.Store(state == raft.Leader && len(members) > 1 && !someAway)

	// Raft's own timer would take up to three timeouts to notice a silent leader. A shorter timeout makes it look
	// at once. So it does as soon as the mesh has lost the leader.
	_, leader := v.raft.LeaderWithID()
	silence := time.Since(v.raft.LastContact())
	timeout := electionTime
	switch {
	case state == raft.Leader:
		holds = time.Hour
	case state == raft.Follower && reachable[string(leader)] && silence < quietTimeout:
		timeout, holds = quietTimeout, quietTimeout-silence
	}
	if err := v.setTimeout(timeout); err != nil {
		q.log.Error("set how long to wait for the leader", "err", err)
	}
	return holds
}

func (v *voter) setTimeout(timeout time.Duration) error {
	cfg := v.raft.ReloadableConfig()
	if cfg.HeartbeatTimeout == timeout {
		return nil
	}
	cfg.HeartbeatTimeout, cfg.ElectionTimeout = timeout, timeout
	return v.raft.ReloadConfig(cfg)
}

package mesh

import (
	"slices"
	"time"
)

// The simulator has no consensus, but puts the traffic of an idle quorum on its lines. The first node leads. Sizes
// are those on the wire, and times those of package quorum.
const (
	voteBytes, voteAnswerBytes = 370, 230

	voteEvery   = 2 * time.Second
	voteTimeout = 5 * time.Second
	voterCost   = 50 * time.Millisecond
	maxSilence  = 40 * time.Second
)

// simFollower is the leader's connection with a node that may vote.
type simFollower struct {
	leader, node *simNode
	votes        bool
	tcp          [2]tcpSender
	connection   int           // counts those that have timed out
	silence      time.Duration // the pause after the last of them; 0: it has answered since
}

// beginVotes takes the last nodes as voters, because those stand at other sites.
func (w *world) beginVotes() {
	followers := min((len(w.nodes)-1)/2*2, 4)
	for _, n := range w.nodes[len(w.nodes)-followers:] {
		f := &simFollower{leader: w.nodes[0], node: n}
		w.in(voteEvery, f.heartbeat)
	}
}

// mayVote lets a node begin on a quick link, and go on until it is known to be out of reach or behind a line.
func (f *simFollower) mayVote() bool {
	leader, w := f.leader, f.leader.w
	if !leader.up || !f.node.up || leader.id == f.node.id {
		return false
	}
	elsewhere := leader.states != "" && f.node.states != "" && leader.states != f.node.states
	if elsewhere && slices.ContainsFunc(w.nodes[1:], func(n *simNode) bool { return n.states == leader.states }) {
		return false
	}
	path := leader.core.PathTo(f.node.id)
	return !path.Next.IsZero() && !path.Distant && (f.votes || leader.core.LinkCost(leader.id, f.node.id) <= voterCost)
}

func (f *simFollower) heartbeat() {
	w := f.leader.w
	if f.votes = f.mayVote(); !f.votes || w.pair(f.leader, f.node).line == nil {
		w.in(voteEvery, f.heartbeat)
		return
	}
	request, answer := voteBytes, voteAnswerBytes
	if f.silence > 0 { // TLS comes first
		request, answer = handshakeFlights[0], handshakeFlights[1]
	}
	answered := false
	f.send(f.leader, request, func() {
		f.send(f.node, answer, func() {
			answered, f.silence = true, 0
			w.in(voteEvery, f.heartbeat)
		})
	})
	w.in(voteTimeout, func() {
		if answered {
			return
		}
		f.connection++
		f.tcp = newConnection(time.Second)
		f.silence = min(max(2*f.silence, voteTimeout), maxSilence)
		w.in(f.silence, f.heartbeat)
	})
}

func (f *simFollower) send(from *simNode, bytes int, arrived func()) {
	w, connection := from.w, f.connection
	p := w.pair(f.leader, f.node)
	open := func() bool { return f.connection == connection }
	at := w.occupy(p, from, bytes)
	p.line.votes++
	w.repeatLate(&f.tcp[p.dir(from)], p, from, bytes, at, open)
	w.deliver(p, p.dir(from), at, func() {
		if open() {
			arrived()
		}
	})
}

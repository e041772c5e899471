package cluster

import (
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// A node copies if it lacks copyCommits commits, or if fewer have not arrived within copyDelay.
// So the moment after an ordinary save is no copy.
const (
	copyCommits = 64
	copyDelay   = time.Second
)

// copyState tells a copy from the ordinary flow of saves. Only the node's loop calls its methods.
type copyState struct {
	current atomic.Pointer[api.Copy] // nil if the node is not copying

	begun bool      // the store has commits of another node
	goal  uint64    // how many commits the node should hold at due
	due   time.Time // zero while nothing is missing
	late  bool      // the last goal was missed
}

// copyFacts is what a node knows at one moment.
type copyFacts struct {
	held, lacking uint64
	behind        bool // see Node.Behind
	first         bool // nothing has arrived yet from the mesh that the node joins
}

func (s *copyState) observe(now time.Time, f copyFacts) {
	last := s.current.Load()
	switch {
	case f.lacking == 0:
		s.due, s.late = time.Time{}, false
	case s.due.IsZero():
		s.goal, s.due, s.late = f.held+f.lacking, now.Add(copyDelay), last != nil
	case now.After(s.due):
		s.late = f.held < s.goal
		s.goal, s.due = f.held+f.lacking, now.Add(copyDelay)
	}
	switch {
	case f.first || s.late || f.lacking >= copyCommits:
		s.current.Store(&api.Copy{Held: f.held, Missing: f.lacking})
	case f.lacking == 0 && f.behind && last != nil && last.Missing >= copyCommits:
		// The source went away in the middle of the copy.
	default:
		s.current.Store(nil)
	}
}

// Copying returns the progress of a first copy, or of catching up after an absence, and otherwise nil.
// It is cheap, and lags by a moment. The result must not be modified.
func (n *Node) Copying() *api.Copy { return n.copy.current.Load() }

// observeCopy brings the result of Copying up to date.
func (n *Node) observeCopy() {
	held := n.cfg.Store.LastArrival()
	facts := copyFacts{held: held, lacking: n.lacking.Load(), behind: n.behind.Load(), first: n.awaitsFirstCommit(held)}
	was := n.Copying() != nil
	n.copy.observe(time.Now(), facts)
	if was && n.Copying() == nil {
		n.spawn(n.loans.hangUp)
	}
}

// awaitsFirstCommit covers the time before a new node knows what it lacks. A sponsor has at least one
// commit: the admission.
func (n *Node) awaitsFirstCommit(held uint64) bool {
	if n.copy.begun {
		return false
	}
	joined := n.Joined() // before the sponsor, which a join sets first
	if sponsor, _ := n.state.sponsor(); sponsor.IsZero() {
		return !joined && held == 0
	}
	for log, sequence := range n.cfg.Store.Vector() {
		n.copy.begun = n.copy.begun || log.Node != n.self && sequence > 0
	}
	return !n.copy.begun
}

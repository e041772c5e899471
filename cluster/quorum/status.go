package quorum

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// dismissedTime is how long a node goes on after the leader has ceased to name it.
const dismissedTime = 15 * time.Second

// fact describes the quorum. Its leader states it.
type fact struct {
	quorum format.QuorumID
	term   uint64 // of Raft
	voters []string
}

func (f fact) encode() []byte {
	text := fmt.Sprintf("%s %d\n", f.quorum, f.term)
	for _, id := range f.voters {
		text += id + "\n"
	}
	return []byte(text)
}

func parseFact(value []byte) (f fact, err error) {
	lines := strings.Split(strings.TrimSuffix(string(value), "\n"), "\n")
	name, term, _ := strings.Cut(lines[0], " ")
	if f.quorum, err = format.ParseQuorumID(name); err == nil {
		f.term, err = strconv.ParseUint(term, 10, 64)
	}
	if err != nil {
		return f, err
	}
	f.voters = lines[1:]
	return f, nil
}

// Status is the state of the quorum, as its leader states it.
type Status struct {
	Voter  bool           // this node votes
	Leader storage.NodeID // zero: there is none
	Voters []storage.NodeID
	Term   uint64 // how often a leader was elected
}

// Status returns the state of the quorum. Without a leader, it has the last voters.
func (q *Quorum) Status() Status {
	best, node := q.leader()
	s := Status{Leader: node, Term: best.term, Voters: parseIDs(best.voters)}
	q.mu.Lock()
	defer q.mu.Unlock()
	if s.Leader.IsZero() && q.voter != nil { // the last leader may have changed the voters without announcing that
		if own := parseIDs(voterIDs(q.voter.members())); own != nil {
			q.last.Voters = own
		}
	}
	if s.Leader.IsZero() {
		s.Voters, s.Term = q.last.Voters, q.last.Term
	} else {
		q.last = s
	}
	s.Voter = slices.Contains(s.Voters, q.self)
	return s
}

// dismissed reports whether the leader has not named this node as a voter for some time.
func (q *Quorum) dismissed() bool {
	s := q.Status()
	q.mu.Lock()
	defer q.mu.Unlock()
	if s.Leader.IsZero() || s.Voter {
		q.unnamedSince = time.Time{}
		return false
	}
	if q.unnamedSince.IsZero() {
		q.unnamedSince = time.Now()
	}
	return time.Since(q.unnamedSince) > dismissedTime
}

func parseIDs(names []string) (ids []storage.NodeID) {
	for _, name := range names {
		if id, err := storage.ParseNodeID(name); err == nil {
			ids = append(ids, id)
		}
	}
	return ids
}

package storage

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
)

// A log forks if its owner signed two commits for one sequence, for example on a cloned
// disk. The store then keeps it as branches: runs of commits between two forks. Each has
// an entry in the vector, so it replicates like a log.
//
// The trunk keeps the id of the log and ends before the first fork. Other branches are
// named after their first commit. So nodes with the same commits have the same branches.

// branch is a whole log, or a run of commits of a log with a fork.
type branch struct {
	of     LogID  // id of the log as it was signed
	start  uint64 // number of entries of the log before this branch
	first  Hash   // zero for the trunk
	closed bool   // the branch ends with a fork
}

// Limits of logs with a fork.
const (
	maxBranches     = 64       // branches of each log
	maxSplitCommits = 1 << 20  // commits that one fork may move to another branch
	maxForkedAmount = 64 << 20 // bytes received of one log since the start, after its first fork
)

// LogPlace is a log or branch and a sequence in it, from 1.
type LogPlace struct {
	Log      LogID
	Sequence uint64
}

// Fork reports that a log or branch became shorter. The commits after Kept are now in
// Branch.
type Fork struct {
	Log    LogID
	Kept   Position
	Branch LogID // zero if there were none
	Moved  Position
}

// BranchID returns the id of a branch that begins with the commit first. It has the same
// node as the log.
func BranchID(log LogID, first Hash) LogID {
	b := []byte("erwik branch 1\x00")
	b, _ = log.AppendBinary(b)
	sum := sha256.Sum256(append(b, first[:]...))
	return LogID{Node: log.Node, Nonce: binary.BigEndian.Uint64(sum[:])}
}

const branchSize = 32 + 9

// encodeBranch returns the entry of a branch in the vector.
func encodeBranch(dst []byte, l logState, b branch) []byte {
	dst = binary.BigEndian.AppendUint64(l.encode(dst), b.start)
	if b.closed {
		return append(dst, 1)
	}
	return append(dst, 0)
}

// branch returns a branch as this batch has changed it.
func (t *tx) branch(id LogID) branch {
	if b, found := t.branches[id]; found {
		return b
	}
	if b, found := t.s.logs.branches[id]; found {
		return b
	}
	return branch{of: id}
}

// branchesOf returns the branches of a log, the trunk first, or nil if it has no fork.
func (t *tx) branchesOf(log LogID) []LogID {
	if f, found := t.logBranches[log]; found {
		return f
	}
	return t.s.logs.logBranches[log]
}

func (t *tx) setBranch(id LogID, b branch) {
	if t.branches == nil {
		t.branches, t.logBranches = make(map[LogID]branch), make(map[LogID][]LogID)
	}
	if _, known := t.branches[id]; !known {
		if _, known = t.s.logs.branches[id]; !known {
			f := t.branchesOf(b.of)
			t.logBranches[b.of] = append(f[:len(f):len(f)], id)
		}
	}
	t.branches[id] = b
}

type logIndexKey struct {
	number   uint32
	sequence uint64
}

// readLogIndex returns an entry of a log as this batch has changed it.
func (t *tx) readLogIndex(number uint32, sequence uint64) (logIndex, error) {
	if at, found := t.logIndexes[logIndexKey{number, sequence}]; found {
		return at, nil
	}
	return t.s.db.readLogIndex(number, sequence)
}

// placement is where a received commit belongs.
type placement int

const (
	placeUnknown placement = iota // its predecessor is missing
	placeHeld                     // this node has it already, visible or pending
	placeNext                     // it is the next entry of a log or branch
	placeForked                   // it begins a new branch
)

// findPlace finds the place of a received commit. For placeForked, the new branch begins
// after that place. forked is true if another commit has the same sequence.
func (t *tx) findPlace(r Record) (at LogPlace, how placement, forked bool, err error) {
	family := t.branchesOf(r.Log)
	if family == nil {
		family = []LogID{r.Log}
	}
	st := &t.s.mu.pending
	for _, id := range family {
		b := t.branch(id)
		l, _ := t.logState(id)
		if r.Sequence <= b.start {
			continue
		}
		k := r.Sequence - b.start
		pending := st.logs[id]
		switch last := l.sequence + uint64(len(pending)); {
		case k <= l.sequence:
			held, err := t.readLogIndex(l.number, k)
			if err != nil {
				return at, how, false, err
			}
			if held.hash == r.Hash {
				return LogPlace{id, k}, placeHeld, false, nil
			}
			forked = true
		case k <= last:
			if pending[k-l.sequence-1].Hash == r.Hash {
				return LogPlace{id, k}, placeHeld, false, nil
			}
			forked = true
		case k == last+1 && !b.closed:
			previous := l.tip
			if len(pending) > 0 {
				previous = pending[len(pending)-1].Hash
			}
			if r.Previous == previous {
				return LogPlace{id, k}, placeNext, false, nil
			}
		}
	}
	for _, id := range family {
		b := t.branch(id)
		l, _ := t.logState(id)
		if r.Sequence <= b.start || r.Sequence-b.start > l.sequence+1 || r.Sequence == b.start+1 && b.start > 0 {
			continue // the end of the previous branch is not part of this one
		}
		k := r.Sequence - b.start - 1
		if k == l.sequence && !b.closed {
			continue
		}
		var held logIndex
		if k > 0 {
			if held, err = t.readLogIndex(l.number, k); err != nil {
				return at, how, forked, err
			}
		}
		if held.hash == r.Previous {
			return LogPlace{id, k}, placeForked, true, nil
		}
	}
	return at, placeUnknown, forked, nil
}

// fork begins a branch with r after the given place.
func (t *tx) fork(r Record, after LogPlace) (LogPlace, *Fork, error) {
	if len(t.branchesOf(r.Log)) >= maxBranches {
		return LogPlace{}, nil, fmt.Errorf("%w: log %s has %d branches", ErrInvalid, r.Log, maxBranches)
	}
	split, err := t.splitBranch(after)
	if err != nil {
		return LogPlace{}, nil, err
	}
	id := BranchID(r.Log, r.Hash)
	if _, taken := t.logState(id); taken {
		return LogPlace{}, nil, fmt.Errorf("%w: branch %s exists", ErrInvalid, id)
	}
	t.setBranch(id, branch{of: r.Log, start: r.Sequence - 1, first: r.Hash})
	return LogPlace{id, 1}, split, nil
}

// splitBranch ends a branch after a place. The commits behind it become a branch.
func (t *tx) splitBranch(after LogPlace) (*Fork, error) {
	b := t.branch(after.Log)
	l, _ := t.logState(after.Log)
	if after.Sequence == l.sequence {
		return nil, nil // the branch ends there already
	}
	moved := l.sequence - after.Sequence
	if moved > maxSplitCommits {
		return nil, fmt.Errorf("%w: fork %d commits before the end", ErrInvalid, moved)
	}
	t.lognum++
	tail := logState{number: t.lognum, sequence: moved, tip: l.tip}
	var first Hash
	var key, value [64]byte
	for i := uint64(1); i <= moved; i++ {
		at, err := t.readLogIndex(l.number, after.Sequence+i)
		if err != nil {
			return nil, err
		}
		if i == 1 {
			first = at.hash
		}
		t.logIndexes[logIndexKey{tail.number, i}] = at
		err = errors.Join(
			t.batch.Set(logKey(key[:0], tail.number, i), at.encode(value[:0]), nil),
			t.batch.Delete(logKey(value[:0], l.number, after.Sequence+i), nil))
		if err != nil {
			return nil, fmt.Errorf("split log %s: %w", after.Log, err)
		}
	}
	kept := logState{number: l.number, sequence: after.Sequence}
	if kept.sequence > 0 {
		at, err := t.readLogIndex(l.number, kept.sequence)
		if err != nil {
			return nil, err
		}
		kept.tip = at.hash
	}
	into := BranchID(b.of, first)
	if _, taken := t.logState(into); taken {
		return nil, fmt.Errorf("%w: branch %s exists", ErrInvalid, into)
	}
	t.setBranch(after.Log, branch{of: b.of, start: b.start, first: b.first, closed: true})
	t.setBranch(into, branch{of: b.of, start: b.start + kept.sequence, first: first, closed: b.closed})
	t.logs[after.Log], t.logs[into] = kept, tail
	for st := &t.s.mu.pending; len(st.logs[after.Log]) > 0; {
		st.pop(after.Log) // neighbors send it again, for the right branch
	}
	return &Fork{
		Log: after.Log, Kept: Position{kept.sequence, kept.tip, true},
		Branch: into, Moved: Position{tail.sequence, tail.tip, b.closed},
	}, nil
}

// applyBranches updates the branches in memory.
func (t *tx) applyBranches() {
	mu := &t.s.mu
	maps.Copy(t.s.logs.branches, t.branches)
	maps.Copy(t.s.logs.logBranches, t.logBranches)
	if t.s.logs.branches[mu.own].closed {
		mu.own = LogID{} // the key is used twice; the next save begins a new log
	}
}

// Place returns the log or branch in which a visible commit stands here.
func (s *Store) Place(c *Commit) (LogPlace, error) {
	if !s.db.beginCall() {
		return LogPlace{}, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.logs.findLogPlace(c)
}

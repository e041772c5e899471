package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// logTable holds in memory how far each log reaches, into which branches forks have divided it, and how many of its
// commits are detached. It includes batches that are applied but not yet synced; the publisher has the durable ends.
//
// Invariants:
//  1. The write lock guards all fields. No method takes it: the caller holds it, or the store is still opening.
//  2. After loading, only a tx changes the table. All fields but forked change only once its batch is applied.
//  3. Each log or branch in ends has a number of its own, at most lastNumber, and its commits are stored without a gap
//     from sequence 1 to its end.
//  4. branches and logBranches have entries only for logs with a fork.
type logTable struct {
	db *database

	ends        map[LogID]logState // of each log and branch; applied, but perhaps not durable yet
	lastNumber  uint32             // highest number of a log in the keys of the database
	forked      map[LogID]bool     // logs in which two commits with one sequence were seen
	branches    map[LogID]branch   // all branches of logs with a fork; see branch.go
	logBranches map[LogID][]LogID  // log with a fork → its branches, the trunk (the part before the fork) first
	detached    detachedCommits
}

// load reads from the database how far each node's logs of commits reach and where they have forked, when the store
// opens, and replaces what is in memory. It returns ErrCorrupt for a malformed entry.
func (lt *logTable) load() error {
	lt.ends = make(map[LogID]logState)
	lt.forked = make(map[LogID]bool)
	lt.branches = make(map[LogID]branch)
	lt.logBranches = make(map[LogID][]LogID)
	return lt.db.scan([]byte{keyVector}, func(key, value []byte) error {
		if len(key) != LogIDSize+20 {
			return fmt.Errorf("%w: vector key of %d bytes", ErrCorrupt, len(key))
		}
		log, first := format.LogIDFromBytes(key), Hash(key[LogIDSize:]) // first commit of a branch, or zeros
		if !first.IsZero() {
			return lt.loadBranch(log, first, value)
		}
		l, err := parseLogState(value)
		lt.ends[log] = l
		lt.lastNumber = max(lt.lastNumber, l.number)
		return err
	})
}

// loadBranch registers a branch of log while the store opens. Branches are the rival continuations of a log whose node
// has signed two commits for one position. first is the hash of the branch's first commit, and value its stored start
// and end. The first branch of a log also closes the part before the fork to further commits.
func (lt *logTable) loadBranch(log LogID, first Hash, value []byte) error {
	if len(value) != branchSize || value[branchSize-1] > 1 {
		return fmt.Errorf("%w: branch entry of %d bytes", ErrCorrupt, len(value))
	}
	l, err := parseLogState(value[:32])
	id := BranchID(log, first)
	lt.ends[id] = l
	lt.lastNumber = max(lt.lastNumber, l.number)
	if len(lt.logBranches[log]) == 0 {
		lt.logBranches[log] = []LogID{log}
		lt.branches[log] = branch{of: log, closed: true}
	}
	lt.logBranches[log] = append(lt.logBranches[log], id)
	lt.branches[id] = branch{of: log, start: binary.BigEndian.Uint64(value[32:]), first: first, closed: value[branchSize-1] == 1}
	lt.forked[log] = true
	return err
}

// branchesOf returns the ids of the parts of log, which forks if its node signs two commits for one position: first the
// common start, then the rival continuations. For a log without a fork it returns just log, so that callers can treat
// both cases alike.
func (lt *logTable) branchesOf(log LogID) []LogID {
	if f := lt.logBranches[log]; f != nil {
		return f
	}
	return []LogID{log}
}

// findLogPlace returns where the commit c stands in its log; c.Hash must be set. Usually that is the position that c
// was signed with. But if a node signs two commits for one position, its log forks into branches, which count from 1
// again. For example, after a fork behind position 5, a commit signed as 7 is number 2 of its branch.
func (lt *logTable) findLogPlace(c *Commit) (LogPlace, error) {
	for _, id := range lt.logBranches[c.Log] {
		b, l := lt.branches[id], lt.ends[id]
		if c.Sequence <= b.start || c.Sequence-b.start > l.sequence {
			continue
		}
		at, err := lt.db.readLogIndex(l.number, c.Sequence-b.start)
		if err != nil {
			return LogPlace{}, err
		}
		if at.hash == c.Hash {
			return LogPlace{id, c.Sequence - b.start}, nil
		}
	}
	return LogPlace{c.Log, c.Sequence}, nil
}

// forkPoint returns the position just before the branch id, one of the rival continuations of a log whose node has
// signed two commits for one position. id must not be the log's common start. Every other part has a predecessor, so a
// missing one gives ErrCorrupt.
func (lt *logTable) forkPoint(id LogID) (LogPlace, error) {
	b := lt.branches[id]
	p, err := lt.db.readLocation(b.first)
	if err != nil {
		return LogPlace{}, err
	}
	first, err := lt.db.readEntry(p)
	if err != nil {
		return LogPlace{}, err
	}
	for _, other := range lt.logBranches[b.of] {
		l, o := lt.ends[other], lt.branches[other]
		if other != id && o.start+l.sequence == b.start && (l.tip == first.Previous || b.start == 0) {
			return LogPlace{other, l.sequence}, nil
		}
	}
	return LogPlace{}, fmt.Errorf("%w: branch %s has no predecessor", ErrCorrupt, id)
}

// leadingTo returns the stretch of a log from its start to the commit tip. Usually that is one entry, the log with the
// position of tip. If the log has forked into rival continuations, each part on the way has an entry with its last
// position in the stretch. The error is ErrNotFound if tip is not stored.
func (lt *logTable) leadingTo(tip Hash) (map[LogID]uint64, error) {
	p, err := lt.db.readLocation(tip)
	if err != nil {
		return nil, err
	}
	c, err := lt.db.readEntry(p)
	if err != nil {
		return nil, err
	}
	c.Hash = tip
	at, err := lt.findLogPlace(c)
	ends := make(map[LogID]uint64)
	for err == nil {
		ends[at.Log] = max(ends[at.Log], at.Sequence)
		if lt.branches[at.Log].of.IsZero() || at.Log == c.Log {
			return ends, nil
		}
		at, err = lt.forkPoint(at.Log)
	}
	return nil, err
}

// extendEnds raises ends, the positions up to which logs count, to include the commit that head names and all before it
// in its log. A ban, for example, names such commits to say what stays valid.
//
// If the log has forked into rival continuations, a position alone is ambiguous. Then only the parts on the way to the
// hash head.Tip are raised, and only the common start while that commit has not arrived.
func (lt *logTable) extendEnds(ends map[LogID]uint64, head format.LogHead) error {
	log := head.Log
	ends[log] = max(ends[log], head.Sequence)
	if lt.logBranches[log] == nil {
		return nil
	}
	p, err := lt.db.readLocation(head.Tip)
	if errors.Is(err, ErrNotFound) {
		return nil // it takes effect when the commit arrives
	}
	if err != nil {
		return err
	}
	tip, err := lt.db.readEntry(p)
	if err != nil {
		return err
	}
	tip.Hash = head.Tip
	at, err := lt.findLogPlace(tip)
	for err == nil && at.Log.Node == log.Node && lt.branches[at.Log].of == log {
		ends[at.Log] = max(ends[at.Log], at.Sequence)
		if at.Log == log {
			break
		}
		at, err = lt.forkPoint(at.Log)
	}
	return err
}

// logEnds returns the last commit of each log that node has written, and of each part of a forked log, sorted. It names
// them by the log and position that they were signed with, which mean the same on every node. A ban lists these ends to
// say which commits stay valid.
func (lt *logTable) logEnds(node NodeID) (ends []format.LogEnd) {
	for id, l := range lt.ends {
		if id.Node != node || l.sequence == 0 {
			continue
		}
		b := lt.branches[id]
		log := id
		if !b.of.IsZero() {
			log = b.of
		}
		ends = append(ends, format.LogEnd{Nonce: log.Nonce, Sequence: b.start + l.sequence, Tip: l.tip})
	}
	slices.SortFunc(ends, format.LogEnd.Compare)
	return ends
}

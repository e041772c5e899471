package gitmain

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
)

// Raft orders the decisions of one quorum, but a mesh can have had several: main must go on after most voters were
// lost, and two wikis can join. So no quorum's log is the history of main. Decisions are commits that all nodes get,
// each names the tip of main that it follows, and every node picks the same chain from those that it holds:
//
//	quorum A   1 ── 2 ── 3 ── 4      A lost its majority, and B took over after 2. When A's last decisions
//	                 \               arrive, B still wins, because its term is higher. They are
//	quorum B          3 ── 4 ── 5    orphans, and the leader merges what they made into main.

// followed describes a decision that main follows.
type followed struct {
	after  storage.Hash // tip of main before it
	sum    [sha256.Size]byte
	quorum format.QuorumID
}

func followedKey(number uint64) []byte { return binary.BigEndian.AppendUint64([]byte{'D'}, number) }

func followedOf(d *format.Decision) followed {
	return followed{d.After, sha256.Sum256(d.Encode()), d.Quorum}
}

func (s followed) encode() []byte {
	return append(append(s.after[:], s.sum[:]...), s.quorum.String()...)
}

// followedAt reads a decision that main follows. Number 0 is before the first one.
func (b *builder) followedAt(number uint64) (followed, error) { return followedIn(b.db, number) }

func followedIn(db *table.Table, number uint64) (s followed, err error) {
	if number == 0 {
		return s, nil
	}
	value, err := db.Get(followedKey(number))
	if err != nil {
		return s, fmt.Errorf("read decision %d of main: %w", number, err)
	}
	rest := value[copy(s.after[:], value):]
	s.quorum, err = format.ParseQuorumID(string(rest[copy(s.sum[:], rest):]))
	return s, err
}

// maxCopies bounds the decisions that are read for one number of a quorum.
const maxCopies = 100

// decision returns the decision of a quorum that follows a commit of main, or nil if it is not here. There can be
// several after a voter was restored from an old backup. Then the one with the smallest text counts.
func (b *builder) decision(q format.QuorumID, number uint64, after storage.Hash) (least *format.Decision, err error) {
	copies, err := b.decisions.copiesOf(q, number)
	if len(copies) > 1 {
		b.mu.Lock()
		b.main.merge.wanted = true
		b.mu.Unlock()
	}
	for _, d := range copies {
		if d.After == after && (least == nil || bytes.Compare(d.Encode(), least.Encode()) < 0) {
			least = d
		}
	}
	return least, err
}

// next returns the decision after a commit of main, or nil. A quorum makes all decisions until a more important one
// takes over. That one's first decision follows the same history.
func (b *builder) next(quorums []format.QuorumID, number uint64, after storage.Hash, quorum format.QuorumID) (*format.Decision, error) {
	for _, q := range quorums {
		if q != quorum && q.First != number {
			continue
		}
		if d, err := b.decision(q, number, after); err != nil || d != nil || q == quorum {
			return d, err
		}
	}
	return nil, nil
}

// noteDecision has strayed check a new decision, if main has passed its number. The caller holds mu.
func (b *builder) noteDecision(q format.QuorumID, number uint64) {
	if old := b.late[q]; number <= b.applied.Load() && len(b.late) < maxLate && (old == 0 || number < old) {
		b.late[q] = number
	}
}

// noteMembers has strayed check all quorums, whose order depends on the members. The caller holds mu.
func (b *builder) noteMembers() { b.reordered = true }

// strayed reports whether main follows a decision in whose place another one belongs, which has come since. Walking the
// whole chain at each step would cost too much, so it looks only where a late decision lies, or a quorum begins.
func (b *builder) strayed(quorums []format.QuorumID) (bool, error) {
	b.mu.Lock()
	late, reordered := b.late, b.reordered
	b.late, b.reordered = make(map[format.QuorumID]uint64), false
	b.mu.Unlock()
	var numbers []uint64
	for _, n := range late {
		numbers = append(numbers, n)
	}
	for _, q := range quorums {
		if reordered || late[q] > 0 {
			numbers = append(numbers, q.First)
		}
	}
	slices.Sort(numbers)
	for _, n := range slices.Compact(numbers) {
		if n > b.number {
			break
		}
		before, err := b.followedAt(n - 1)
		if err != nil {
			return errors.Is(err, table.ErrNotFound), nil
		}
		now, err := b.followedAt(n)
		if err != nil {
			return errors.Is(err, table.ErrNotFound), nil
		}
		d, err := b.next(quorums, n, now.after, before.quorum)
		if err != nil {
			return false, err
		}
		if d != nil && followedOf(d) != now {
			return true, nil
		}
	}
	return false, nil
}

// computedOther returns an error if the next decision follows another commit than this node has computed, and no
// erasure explains that. It makes main again before, once.
func (b *builder) computedOther(tip storage.Hash) (again bool, err error) {
	if b.number == 0 {
		return false, nil
	}
	next, err := b.decisions.copiesOf(b.quorum, b.number+1)
	if err != nil || len(next) == 0 {
		return false, err
	}
	if slices.ContainsFunc(next, func(d *format.Decision) bool { return d.After == tip }) {
		return false, nil // it has just arrived, and wakes the goroutine
	}
	if slices.ContainsFunc(next, b.eraser.explains) {
		b.breakOff()
		return false, nil
	}
	now, err := b.followedAt(b.number)
	if err != nil {
		return false, err
	}
	copies, err := b.cfg.Store.History(format.DecisionPath(b.quorum, b.number), 0, maxCopies)
	if err != nil {
		return false, err
	}
	for _, c := range copies {
		text, err := b.cfg.Store.Content(c.Hash)
		if err != nil || sha256.Sum256(text) != now.sum {
			return false, err // the next decision follows this one, and a new quorum will go on
		}
	}
	if !b.remade {
		b.remade = true
		return true, nil
	}
	return false, fmt.Errorf("decision %d follows another commit than %s, which this node has computed; "+
		"check that all nodes run the same version, then delete the folder %s and restart", b.number+1, tip, b.cfg.Dir)
}

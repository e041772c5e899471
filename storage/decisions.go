package storage

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/erwik/erwik/storage/format"
)

// CountedVector returns how far each log counts here: up to its durable end, or to the last
// commit that a ban leaves valid.
func (s *Store) CountedVector() (map[LogID]Position, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	s.pub.mu.Lock()
	all := make(map[LogID]Position, len(s.pub.vector))
	for id, at := range s.pub.vector {
		if at.Sequence > 0 {
			all[id] = at
		}
	}
	s.pub.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, at := range all {
		v, revoked := s.members.revocations[id.Node]
		if !revoked || v.keeps(LogPlace{id, at.Sequence}) {
			continue
		}
		if at.Sequence = v.upTo[id]; at.Sequence == 0 {
			delete(all, id)
			continue
		}
		last, err := s.db.readLogIndex(s.logs.ends[id].number, at.Sequence)
		if err != nil {
			return nil, fmt.Errorf("read end of log %s: %w", id, err)
		}
		at.Tip = last.hash
		all[id] = at
	}
	return all, nil
}

// TipAt returns the hash of a durable commit, by its place.
func (s *Store) TipAt(at LogPlace) (Hash, error) {
	if !s.db.beginCall() {
		return Hash{}, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	l, found := s.logs.ends[at.Log]
	s.mu.Unlock()
	if !found || s.Position(at.Log).Sequence < at.Sequence {
		return Hash{}, fmt.Errorf("log %s at %d: %w", at.Log, at.Sequence, ErrNotFound)
	}
	index, err := s.db.readLogIndex(l.number, at.Sequence)
	return index.hash, err
}

// Resolve returns the logs and branches that lead to a place, with their last sequences. It
// returns ErrNotFound while commits are missing here.
//
// A log that had no fork when the place was noted can have one now.
func (s *Store) Resolve(at format.LogHead) (map[LogID]uint64, error) {
	tip, err := s.TipAt(LogPlace{at.Log, at.Sequence})
	if err == nil && tip == at.Tip {
		return map[LogID]uint64{at.Log: at.Sequence}, nil
	}
	if err != nil && !errors.Is(err, ErrNotFound) {
		return nil, err
	}
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.logs.leadingTo(at.Tip)
}

// Between calls fn with the changes of pages and files in a span, and their sequences. It reads no
// content, and leaves out invalid commits.
func (s *Store) Between(span Span, fn func(sequence uint64, r Revision) error) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	l, found := s.logs.ends[span.Log]
	s.mu.Unlock()
	if !found {
		return fmt.Errorf("log %s: %w", span.Log, ErrNotFound)
	}
	for sequence := span.After + 1; sequence <= span.UpTo; sequence++ {
		at, err := s.db.readLogIndex(l.number, sequence)
		if err != nil {
			return fmt.Errorf("log %s at %d: %w", span.Log, sequence, err)
		}
		value, err := s.db.get(arrivalKey(make([]byte, 0, 16), at.arrival))
		if err != nil {
			return fmt.Errorf("read arrival %d: %w", at.arrival, err)
		}
		a, err := parseArrival(value)
		if err != nil {
			return err
		}
		if a.invalid || !format.ListedPath(a.path) {
			continue
		}
		c, err := s.db.readEntry(location{arrival: at.arrival, path: a.path})
		if err != nil {
			return err
		}
		if c.Hash = a.hash; !c.Kind.HasHeads() {
			continue
		}
		if err := fn(sequence, Revision{s.erased.shown(c), at.arrival, a.revoked}); err != nil {
			return err
		}
	}
	return nil
}

// Complete returns the last sequence of a span up to which this node has all commits, and all bytes of
// their files, on its disk. It is span.After if the first one is missing. The pack of a push counts only at the end of
// the span: no later save needs it, and nobody can upload or erase a lost one. The bytes of files above [MaxFile] never
// count, because git does not carry them.
func (s *Store) Complete(span Span) (uint64, error) {
	end := min(span.UpTo, s.Position(span.Log).Sequence)
	if !s.db.beginCall() {
		return 0, ErrClosed
	}
	defer s.db.endCall()
	s.mu.Lock()
	l, incomplete := s.logs.ends[span.Log], s.files.incomplete
	s.mu.Unlock()
	for sequence := span.After + 1; incomplete > 0 && sequence <= end; sequence++ {
		at, err := s.db.readLogIndex(l.number, sequence)
		if err != nil {
			return 0, fmt.Errorf("log %s at %d: %w", span.Log, sequence, err)
		}
		missing, err := s.files.isIncomplete(at.arrival)
		if err == nil && missing {
			missing, err = s.gitNeedsChunks(at.hash, sequence == span.UpTo)
		}
		if err != nil || missing {
			return sequence - 1, err
		}
	}
	return max(end, span.After), nil
}

// gitNeedsChunks reports whether the chunks of the commit h count for [Store.Complete]. isLast says whether it ends the span.
func (s *Store) gitNeedsChunks(h Hash, isLast bool) (bool, error) {
	where, err := s.db.readLocation(h)
	if err != nil {
		return false, err
	}
	if !format.ListedPath(where.path) { // a push
		return isLast, nil
	}
	content, err := s.db.readContent(where)
	return !isLargeFile(content), err
}

// Quorums returns all quorums that have made decisions, and more, the most important first. Later
// terms come first, then founders that joined through fewer nodes. So all nodes agree after two
// wikis were joined.
func (s *Store) Quorums(more ...format.QuorumID) (all []format.QuorumID, err error) {
	all = more
	names, err := s.Folders(format.QuorumFolder)
	for _, name := range names {
		if q, err := format.ParseQuorumID(name); err == nil && !slices.Contains(all, q) {
			all = append(all, q)
		}
	}
	slices.SortFunc(all, s.CompareQuorums)
	return all, err
}

// LastDecision returns the most important quorum, and the number of its last decision. That is 0 without any.
func (s *Store) LastDecision() (format.QuorumID, uint64, error) {
	all, err := s.Quorums()
	if err != nil || len(all) == 0 {
		return format.QuorumID{}, 0, err
	}
	q := all[0]
	lacks := func(i int) bool {
		found, readErr := s.History(format.DecisionPath(q, q.First+uint64(i)), 0, 1)
		err = errors.Join(err, readErr)
		return len(found) == 0
	}
	bound := 1
	for !lacks(bound) && bound < 1<<30 {
		bound *= 2
	}
	count := sort.Search(bound, lacks)
	return q, q.First + uint64(count) - 1, err
}

// CompareQuorums returns a negative number if a is more important than b.
func (s *Store) CompareQuorums(a, b format.QuorumID) int {
	return cmp.Or(cmp.Compare(b.Term, a.Term), cmp.Compare(s.Distance(a.Founder), s.Distance(b.Founder)), a.Founder.Compare(b.Founder), cmp.Compare(a.First, b.First))
}

// Folders returns the names of the folders directly below a path that ends in a slash. They are
// sorted by their bytes.
func (s *Store) Folders(path string) (names []string, err error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	from := pathKey(nil, keyPage, path)
	it, err := newIterator(s.db, from, keyAfter(from))
	if err != nil {
		return nil, s.db.wrapError(err)
	}
	defer func() { err = errors.Join(err, s.db.wrapError(it.Close())) }()
	for ok := it.First(); ok; {
		name, _, inside := strings.Cut(string(it.Key()[len(from):]), "/")
		if !inside {
			ok = it.Next()
			continue
		}
		names = append(names, name)
		ok = it.SeekGE(append(pathKey(nil, keyPage, path+name), '/'+1))
	}
	return names, nil
}

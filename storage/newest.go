package storage

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
)

// This file lists paths by the age of their heads.

// turnGrowth is how many more steps each turn of [Store.NewestPaths] gets than the one before. Each turn begins anew.
const turnGrowth = 32

// PathQuery selects paths of pages and files.
type PathQuery struct {
	Prefix string
	// Before is above the arrival of the newest head of each wanted path, or 0. To continue, pass that of the last one.
	Before uint64
	Limit  int // at least 1
	// Filters must all accept a path.
	Filters PathFilters
	// IsWanted may be nil. It can be asked about a path that the filters reject.
	IsWanted func(PathHeads) bool
}

func (q PathQuery) has(path string) bool {
	return strings.HasPrefix(path, q.Prefix) && q.Filters.has(path)
}

func (q PathQuery) wants(p PathHeads) bool { return q.IsWanted == nil || q.IsWanted(p) }

// NewestPaths returns the paths that q selects, the one with the newest head first. All come from one snapshot.
//
// As in [Store.Changes], two orders of keys take turns. That of the arrivals is short if many paths are wanted. That of the
// heads passes over whole folders, and needs no lookup for each path.
func (s *Store) NewestPaths(q PathQuery) ([]PathHeads, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	q.Before = cmp.Or(q.Before, math.MaxUint64)
	now := pebbleOf(s.db).NewSnapshot()
	defer now.Close()
	for steps := int64(firstSteps); ; steps *= turnGrowth * turnGrowth {
		paths, isComplete, err := newestByArrival(now, q, steps)
		if err == nil && !isComplete {
			paths, isComplete, err = newestByPath(now, q, steps*turnGrowth)
		}
		if err != nil {
			return nil, fmt.Errorf("list newest paths: %w", s.db.wrapError(err))
		}
		if isComplete {
			return paths, nil
		}
	}
}

// newestByArrival gives up once it has spent its steps on unwanted arrivals. Each path that it finds earns further steps.
func newestByArrival(now *pebble.Snapshot, q PathQuery, steps int64) (paths []PathHeads, isComplete bool, err error) {
	it, err := now.NewIter(&pebble.IterOptions{LowerBound: arrivalKey(nil, 0), UpperBound: arrivalKey(nil, q.Before)})
	if err != nil {
		return nil, false, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	done := make(map[string]bool) // paths that need no further look
	for ok := it.Last(); ok && len(paths) < q.Limit; ok = it.Prev() {
		if steps--; steps < 0 {
			return nil, false, nil
		}
		a, err := parseArrival(it.Value())
		if err != nil {
			return nil, false, err
		}
		if a.invalid || a.revoked || done[a.path] || !q.has(a.path) {
			continue
		}
		p := PathHeads{Path: a.path}
		if p.Heads, err = headsIn(now, a.path); err != nil {
			return nil, false, err
		}
		arrival, newest := binary.BigEndian.Uint64(it.Key()[1:]), p.NewestArrival()
		if newest == arrival && q.wants(p) {
			paths = append(paths, p)
			steps += 2 * historySteps
		}
		steps -= historySteps
		// A parent that arrived after its child is newer than the head. The head is still to come then.
		done[a.path] = newest == arrival || newest >= q.Before
	}
	return paths, true, nil
}

// newestByPath gives up after a number of keys.
func newestByPath(now *pebble.Snapshot, q PathQuery, steps int64) (paths []PathHeads, isComplete bool, err error) {
	first := pathKey(nil, keyHeads, q.Prefix)
	it, err := now.NewIter(&pebble.IterOptions{LowerBound: first, UpperBound: keyAfter(first)})
	if err != nil {
		return nil, false, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	keepNewest := func() {
		slices.SortFunc(paths, func(a, b PathHeads) int { return cmp.Compare(b.NewestArrival(), a.NewestArrival()) })
		paths = paths[:min(len(paths), q.Limit)]
	}
	var floor uint64 // no older head is among the newest
	folders := folderSkipper{filters: q.Filters}
	for ok := it.First(); ok; steps-- {
		if steps == 0 {
			return nil, false, nil
		}
		if next := folders.keyAfterUnwanted(it.Key()); next != nil {
			ok = it.SeekGE(next)
			continue
		}
		p := PathHeads{Path: string(it.Key()[1:])}
		if p.Heads, err = format.ParseHeads(it.Value()); err != nil {
			return nil, false, err
		}
		if newest := p.NewestArrival(); floor < newest && newest < q.Before && q.wants(p) && q.has(p.Path) {
			paths = append(paths, p)
		}
		if len(paths) > 2*q.Limit {
			keepNewest()
			floor = paths[q.Limit-1].NewestArrival()
		}
		ok = it.Next()
	}
	keepNewest()
	return paths, true, nil
}

// headsIn reads the heads of a path from a snapshot.
func headsIn(at *pebble.Snapshot, path string) ([]Head, error) {
	value, closer, err := at.Get(pathKey(make([]byte, 0, 128), keyHeads, path))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read heads of %.100q: %w", path, err)
	}
	defer closer.Close()
	return format.ParseHeads(value)
}

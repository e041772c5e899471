package storage

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// This file finds recent changes through the keys of their paths, so that those of other folders cost nothing.

const (
	// historySteps is about how many arrivals or heads can be passed over for the price of one look into a history.
	historySteps = 32
	// minRanked keeps a short list from ranking the paths again for each commit that is not shown.
	minRanked = 32
)

// ranked is a path with one of its arrivals.
type ranked struct {
	arrival uint64
	path    string
	isOnly  bool // the path has no other commit that is shown
}

// ranking keeps the newest of the arrivals that it gets. It has all that are above floor.
type ranking struct {
	most  int
	floor uint64
	all   []ranked
}

func (r *ranking) add(item ranked) {
	if item.arrival <= r.floor {
		return
	}
	r.all = append(r.all, item)
	if len(r.all) >= 2*r.most {
		r.newest()
	}
}

// newest drops the surplus, and returns the rest with the newest first.
func (r *ranking) newest() []ranked {
	slices.SortFunc(r.all, func(a, b ranked) int { return cmp.Compare(b.arrival, a.arrival) })
	if len(r.all) > r.most {
		r.floor = r.all[r.most].arrival
		r.all = r.all[:r.most]
	}
	return r.all
}

// addByPath ranks the wanted paths, and merges the histories of the newest. It adds nothing if the ranking takes more
// than a number of steps.
func (l *changeList) addByPath(steps int) error {
	paths := &ranking{most: max(l.Limit-len(l.found), minRanked)}
	changedSince, isComplete, err := l.rankPaths(paths, steps)
	if err != nil || !isComplete {
		return err
	}
	for _, path := range changedSince {
		if err := l.rankHistory(paths, path, 1); err != nil {
			return err
		}
	}
	newest := paths.newest()
	commits := &ranking{most: paths.most, floor: paths.floor}
	for _, p := range newest {
		if p.isOnly {
			commits.add(p)
		} else if p.arrival > commits.floor {
			if err := l.rankHistory(commits, p.path, commits.most+1); err != nil { // one more raises the floor
				return err
			}
		}
	}
	return l.addRanked(commits)
}

// rankPaths ranks the wanted paths by their newest heads. It returns those apart whose heads are too new for the list,
// but which may have older commits.
func (l *changeList) rankPaths(paths *ranking, steps int) (changedSince []string, isComplete bool, err error) {
	db := l.store.db
	it, err := newIterator(db, []byte{keyHeads}, []byte{keyHeads + 1})
	if err != nil {
		return nil, false, db.wrapError(err)
	}
	folders := folderSkipper{filters: l.Filters}
	ok := it.First()
	for ; ok && steps > 0; steps-- {
		if next := folders.keyAfterUnwanted(it.Key()); next != nil {
			ok = it.SeekGE(next)
			continue
		}
		p := PathHeads{Path: string(it.Key()[1:])}
		if p.Heads, err = format.ParseHeads(it.Value()); err != nil {
			break
		}
		item := ranked{arrival: p.NewestArrival(), path: p.Path, isOnly: len(p.Heads) == 1 && p.Heads[0].Generation == 1}
		switch {
		case item.arrival <= paths.floor || !l.Filters.has(p.Path):
		case item.arrival < l.Before:
			paths.add(item)
		case !item.isOnly:
			changedSince = append(changedSince, p.Path)
			steps -= historySteps
		}
		ok = it.Next()
	}
	return changedSince, !ok, errors.Join(err, db.wrapError(it.Close()))
}

// rankHistory ranks up to a number of the newest arrivals of a path that the list has not dealt with.
func (l *changeList) rankHistory(r *ranking, path string, most int) error {
	db := l.store.db
	it, err := newIterator(db, pageKey(nil, path, partEntry, r.floor), pageKey(nil, path, partEntry, l.Before))
	if err != nil {
		return db.wrapError(err)
	}
	for ok := it.Last(); ok && most > 0; ok = it.Prev() {
		key := it.Key()
		r.add(ranked{arrival: binary.BigEndian.Uint64(key[len(key)-8:]), path: path})
		most--
	}
	return db.wrapError(it.Close())
}

// addRanked lists commits, which must be all wanted ones above the floor of their ranking.
func (l *changeList) addRanked(commits *ranking) error {
	for _, c := range commits.newest() {
		value, err := l.store.db.get(arrivalKey(nil, c.arrival))
		if err != nil {
			return fmt.Errorf("read arrival %d: %w", c.arrival, err)
		}
		if err := l.add(c.arrival, value); err != nil || l.isDone() {
			return err
		}
	}
	l.Before = commits.floor + 1
	return nil
}

package scoped

import (
	"slices"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// minBatch is how many entries are read at once while a list passes over hidden ones.
const minBatch = 256

// fill reads batches until it has limit visible entries or the list ends. read gets the last entry so far.
func fill[T any](limit int, read func(last *T, limit int) ([]T, error), hidden func(T) bool) (all []T, err error) {
	var last *T
	for size := limit; len(all) < limit; size = max(limit, minBatch) {
		batch, err := read(last, size)
		if err != nil || len(batch) == 0 {
			return all, err
		}
		last = new(batch[len(batch)-1])
		all = append(all, slices.DeleteFunc(batch, hidden)...)
	}
	return all[:limit], nil
}

func (s *Store) paths(after string, limit int, read func(after string, limit int) ([]storage.PathHeads, error)) ([]storage.PathHeads, error) {
	return fill(limit, func(last *storage.PathHeads, limit int) ([]storage.PathHeads, error) {
		if last != nil {
			after = last.Path
			if folder := s.by.Reads.OutsidePart(after); folder != "" && s.hides(after) {
				after = folder + "/\xff" // no name has this byte
			}
		}
		return read(after, limit)
	}, func(p storage.PathHeads) bool { return s.hides(p.Path) })
}

func (s *Store) Paths(prefix, after string, limit int) ([]storage.PathHeads, error) {
	return s.paths(after, limit, func(after string, limit int) ([]storage.PathHeads, error) { return s.whole.Paths(prefix, after, limit) })
}

func (s *Store) Files(prefix, after string, limit int) ([]storage.PathHeads, error) {
	return s.paths(after, limit, func(after string, limit int) ([]storage.PathHeads, error) { return s.whole.Files(prefix, after, limit) })
}

func (s *Store) Diverged(after string, limit int) ([]storage.PathHeads, error) {
	return s.paths(after, limit, s.whole.Diverged)
}

func (s *Store) NewestPaths(q storage.PathQuery) ([]storage.PathHeads, error) {
	q.Filters = s.withReadable(q.Filters)
	return s.whole.NewestPaths(q)
}

func (s *Store) History(path string, before uint64, limit int) ([]storage.Revision, error) {
	if s.hides(path) {
		return nil, nil
	}
	return s.redactAll(s.whole.History(path, before, limit))
}

func (s *Store) Changes(q storage.ChangeQuery) ([]storage.Revision, error) {
	q.Filters = s.withReadable(q.Filters)
	return s.redactAll(s.whole.Changes(q))
}

// withReadable returns some filters, and one for what the principal may read.
func (s *Store) withReadable(filters storage.PathFilters) storage.PathFilters {
	if s.by.Can(authz.ReadAll) {
		return filters
	}
	return append(slices.Clip(filters), readablePaths{s})
}

// readablePaths implements [storage.PathFilter].
type readablePaths struct{ store *Store }

func (p readablePaths) Has(path string) bool { return !p.store.hides(path) }

func (p readablePaths) MayHaveBelow(folder string) bool { return p.store.by.Reads.MayHaveBelow(folder) }

// FirstArrivalSince has no filter: like LastArrival, it names no page.
func (s *Store) FirstArrivalSince(since time.Time) (uint64, error) {
	return s.whole.FirstArrivalSince(since)
}

func (s *Store) redactAll(all []storage.Revision, err error) ([]storage.Revision, error) {
	for i := range all {
		all[i] = s.redact(all[i])
	}
	return all, err
}

func (s *Store) Arrivals(after uint64, limit int) ([]storage.Arrival, uint64, error) {
	for {
		batch, next, err := s.whole.Arrivals(after, limit)
		visible := slices.DeleteFunc(batch, func(a storage.Arrival) bool { return !a.Ban && s.hides(a.Path) })
		if err != nil || len(batch) == 0 || len(visible) > 0 {
			return visible, next, err
		}
		after = next
	}
}

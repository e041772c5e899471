package history

import (
	"slices"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/server"
)

const (
	changesBatch = 200    // commits that one call reads from the store
	maxChanges   = 10_000 // the most commits that one request reads
	renameWithin = 10     // how far apart in the list the two commits of a rename may be
)

// changeReader iterates over the changes that match a filter, newest first, for one request. A rename appears once: the
// commit that deletes the old name is skipped, and so are automatic merges. The iterator stops after reading maxChanges
// commits from the store, so that an author with few changes cannot make a request read the whole history. Commits
// outside the folder of the filter, those that the reader may not see, and those that the store knows to be by other
// authors, are not read and do not count.
type changeReader struct {
	pages    *page.Service
	runs     *lru.Cache[runKey, runSummary]
	scope    string // identifies what the reader may see
	filter   changeFilter
	batch    []storage.Revision // read but not taken
	from     uint64             // where the next batch begins
	taken    uint64             // arrival of the last change that was taken or left out
	left     int                // how many more commits may be read from the store
	erasures uint64             // the serial number of the erasures before the first read
	end      bool               // the store has no more
}

// readChanges returns an iterator over the changes that match filter and that the reader may see, newest first. This
// node numbers changes as it stores them; if before is not 0, only changes with a lower number are returned.
func (h *Handler) readChanges(filter changeFilter, before uint64) *changeReader {
	return &changeReader{
		pages:    h.Wiki.Pages,
		runs:     h.cache.runs,
		scope:    h.Wiki.Principal.Reads.Key(),
		filter:   filter,
		from:     before,
		left:     maxChanges,
		erasures: h.Wiki.Pages.Erasures().Now().Serial,
	}
}

// peek returns the next matching change without consuming it, and reads more from the store as needed. It returns nil
// at the end of the history, and also once maxChanges commits have been read; r.end tells the two apart.
func (r *changeReader) peek() (*storage.Revision, error) {
	for {
		if len(r.batch) < renameWithin && !r.end && r.left > 0 {
			more, err := r.pages.RecentOf(storage.ChangeQuery{Before: r.from, Limit: changesBatch, Filters: r.filter.paths(), MayBeBy: r.filter.bylines()})
			if err != nil {
				return nil, err
			}
			r.batch, r.end, r.left = append(r.batch, more...), len(more) < changesBatch, r.left-len(more)
			if len(more) > 0 {
				r.from = more[len(more)-1].Arrival
			}
		}
		if len(r.batch) == 0 {
			return nil, nil
		}
		if c := &r.batch[0]; r.filter.hasAuthor(c) && !editkind.IsHousekeeping(c.Commit) {
			isOldName, err := r.isOldName(c)
			if err != nil {
				return nil, err
			}
			if !isOldName {
				return c, nil
			}
		}
		r.take()
	}
}

// isOldName reports whether c is the half of a rename that deletes the old name. Lists skip it, because the commit
// under the new name already shows the rename. That commit was saved just before c, so it is among the next
// renameWithin buffered changes, unless it lies outside the folder of the filter.
func (r *changeReader) isOldName(c *storage.Revision) (bool, error) {
	if c.Kind != storage.KindDelete {
		return false, nil
	}
	next := r.batch[:min(len(r.batch), renameWithin)]
	if at := slices.IndexFunc(next, func(o storage.Revision) bool { return o.Hash == c.Previous }); at >= 0 {
		return next[at].From != nil, nil
	}
	if r.filter.folder == "" {
		return false, nil
	}
	return r.pages.IsListedRename(c.Previous)
}

// take consumes and returns the first buffered change, and remembers its position for the cursor. The buffer must not
// be empty, which a change from peek guarantees.
func (r *changeReader) take() storage.Revision {
	c := r.batch[0]
	r.batch, r.taken = r.batch[1:], c.Arrival
	return c
}

// jump skips a stretch of the recent changes whose summary is already cached. It drops the buffered changes, and
// resumes with those that this node stored earlier than the given sequence number.
func (r *changeReader) jump(before uint64) {
	r.batch, r.from, r.taken, r.end = nil, before, before, false
}

// cursor returns the value of ?cursor= with which a later request continues after the changes consumed so far, or "" if
// the history has no more. If the iterator has stopped at its limit of reads, there is a cursor even though no further
// match is known.
func (r *changeReader) cursor() (string, error) {
	c, err := r.peek()
	if err != nil || c == nil && r.end {
		return "", err
	}
	return server.CursorOf(r.taken), nil
}

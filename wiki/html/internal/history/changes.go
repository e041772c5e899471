package history

import (
	"slices"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

const (
	changesBatch = 200    // changes that are read together
	maxChanges   = 10_000 // changes that one answer reads
	renameWithin = 10     // changes within which the delete of an old name follows the new page
)

// changeReader reads changes, the newest first. It leaves out the deletes of old names after
// a rename.
type changeReader struct {
	pages    *page.Service
	rows     *lru.Cache[manyKey, many]
	scope    string // identifies what the reader may see
	filter   changeFilter
	batch    []storage.Revision // read but not taken
	from     uint64             // where the next batch begins
	taken    uint64             // arrival of the last change that was taken or left out
	left     int                // how many may still be read
	erasures uint64             // their state before the first read
	end      bool               // the store has no more
}

// readChanges returns a reader of the changes before an arrival number; 0 is the newest.
func (h *Handler) readChanges(filter changeFilter, before uint64) *changeReader {
	return &changeReader{
		pages:    h.pages,
		rows:     h.cache.rows,
		scope:    h.principal.Reads.Key(),
		filter:   filter,
		from:     before,
		left:     maxChanges,
		erasures: h.pages.Erasures().Now().Serial,
	}
}

// peek returns the next change, or nil after the last one that may be read.
func (r *changeReader) peek() (*storage.Revision, error) {
	for {
		if len(r.batch) < renameWithin && !r.end && r.left > 0 {
			more, err := r.pages.Recent(r.from, changesBatch)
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
		if c := &r.batch[0]; r.filter.has(c) && !r.isOldName(c) {
			return c, nil
		}
		r.take()
	}
}

// isOldName reports whether a change deletes the old name of a page that was renamed.
func (r *changeReader) isOldName(c *storage.Revision) bool {
	return c.Kind == storage.KindDelete && slices.ContainsFunc(r.batch[:min(len(r.batch), renameWithin)], func(o storage.Revision) bool {
		return o.From != nil && o.Hash == c.Previous
	})
}

func (r *changeReader) take() storage.Revision {
	c := r.batch[0]
	r.batch, r.taken = r.batch[1:], c.Arrival
	return c
}

// jump goes on before an arrival number.
func (r *changeReader) jump(before uint64) {
	r.batch, r.from, r.taken, r.end = nil, before, before, false
}

// cursor returns with what the list goes on, or "" at its end.
func (r *changeReader) cursor() (string, error) {
	c, err := r.peek()
	if err != nil || c == nil && r.end {
		return "", err
	}
	return server.CursorOf(r.taken), nil
}

// Package age tells how old a wiki is. It goes by the first page or the data directory, whichever is older, so
// that only a new wiki offers to create its first admin.
package age

import (
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/storage"
)

// newFor is how long a wiki counts as new.
const newFor = 7 * 24 * time.Hour

// Wiki knows when a wiki and this node's data directory were begun. It is safe for concurrent use.
type Wiki struct {
	store     *storage.Store
	clock     func() time.Time
	created   time.Time // of the data directory; zero if that is not stored
	firstPage atomic.Pointer[firstPage]
}

// Open must run before the node's first commit. After a failure, which it logs, the directory may count as old.
func Open(store *storage.Store, clock func() time.Time, logger *slog.Logger) *Wiki {
	w := &Wiki{store: store, clock: clock}
	err := w.noteCreation()
	if err != nil {
		logger.Warn("note the age of the data directory", "err", err)
	}
	return w
}

// createdState names a stored value: when the data directory was created. Old directories lack it.
const createdState = "access/created"

// noteCreation sets created.
func (w *Wiki) noteCreation() error {
	stored, err := w.store.ReadState(createdState)
	switch {
	case err != nil:
		return err
	case len(stored) > 0:
		return w.created.UnmarshalText(stored[0].Value)
	case w.store.Stats().Commits > 0:
		return nil
	}
	w.created = w.clock()
	return w.store.PutStateUnsynced(storage.State{Name: createdState, Value: w.created.AppendFormat(nil, time.RFC3339)})
}

// firstPage is the result of a look for the first page or file that has arrived here.
type firstPage struct {
	saved time.Time // zero if there is none
	upTo  uint64    // the last arrival at that time
}

// begun returns when the wiki was begun: with its first page, or with this data directory. It is zero if unknown.
func (w *Wiki) begun() (time.Time, error) {
	first := w.firstPage.Load()
	if first == nil || first.saved.IsZero() && first.upTo != w.store.LastArrival() {
		found, err := w.findFirstPage()
		if err != nil {
			return time.Time{}, err
		}
		first = &found
		w.firstPage.Store(first)
	}
	if first.saved.IsZero() || !w.created.IsZero() && w.created.Before(first.saved) {
		return w.created, nil
	}
	return first.saved, nil
}

func (w *Wiki) findFirstPage() (firstPage, error) {
	first := firstPage{upTo: w.store.LastArrival()}
	arrivals, _, err := w.store.Arrivals(0, 1)
	if err != nil || len(arrivals) == 0 {
		return first, err
	}
	revisions, err := w.store.Recent(arrivals[0].Number+1, 1)
	if len(revisions) > 0 {
		first.saved = revisions[0].Committer.When()
	}
	return first, err
}

// IsNew reports whether the wiki was begun less than a week ago.
func (w *Wiki) IsNew() bool {
	begun, err := w.begun()
	return err == nil && w.clock().Sub(begun) < newFor
}

package access

import (
	"time"

	"github.com/erwik/erwik/storage"
)

// createdState names a stored value: when the data directory was created. The directories of older
// releases lack it.
const createdState = "access/created"

// noteCreation sets created. It must run before the node's first commit.
func (d *Directory) noteCreation() error {
	stored, err := d.cfg.Store.ReadState(createdState)
	switch {
	case err != nil:
		return err
	case len(stored) > 0:
		return d.created.UnmarshalText(stored[0].Value)
	case d.cfg.Store.Stats().Commits > 0:
		return nil
	}
	d.created = d.cfg.Clock()
	return d.cfg.Store.PutStateUnsynced(storage.State{Name: createdState, Value: d.created.AppendFormat(nil, time.RFC3339)})
}

// firstPage is the result of a look for the first page or file that has arrived here.
type firstPage struct {
	saved time.Time // zero if there is none
	upTo  uint64    // the last arrival at that time
}

// begun returns when the wiki was begun: with its first page, or with this data directory. It is zero if unknown.
func (d *Directory) begun() (time.Time, error) {
	first := d.firstPage.Load()
	if first == nil || first.saved.IsZero() && first.upTo != d.cfg.Store.LastArrival() {
		found, err := d.findFirstPage()
		if err != nil {
			return time.Time{}, err
		}
		first = &found
		d.firstPage.Store(first)
	}
	if first.saved.IsZero() || !d.created.IsZero() && d.created.Before(first.saved) {
		return d.created, nil
	}
	return first.saved, nil
}

func (d *Directory) findFirstPage() (firstPage, error) {
	first := firstPage{upTo: d.cfg.Store.LastArrival()}
	arrivals, _, err := d.cfg.Store.Arrivals(0, 1)
	if err != nil || len(arrivals) == 0 {
		return first, err
	}
	revisions, err := d.cfg.Store.Recent(arrivals[0].Number+1, 1)
	if len(revisions) > 0 {
		first.saved = revisions[0].Committer.When()
	}
	return first, err
}

// HasOlderPast reports whether somebody may want to go back to an older release: one has created the data directory,
// or the wiki was no longer new when this node came.
func (d *Directory) HasOlderPast() bool {
	begun, err := d.begun()
	return err != nil || d.created.IsZero() || d.created.Sub(begun) >= newFor
}

package search

import (
	"errors"
	"log/slog"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage/datadir"
)

// ErrRebuilding means that the index was damaged, and does not have all pages again yet.
var ErrRebuilding = errors.New("the search index is being rebuilt")

var errClosed = errors.New("the search index is closed")

// rebuildPause is the time between two attempts to rebuild the index.
const rebuildPause = 10 * time.Second

// setAside moves a damaged index away.
func setAside(dir string, damage error, log *slog.Logger) error {
	if dir == "" {
		return nil
	}
	log.Error("the search index is damaged; it is set aside and rebuilt", "kept", datadir.Aside(dir), "err", damage)
	return datadir.SetAside(dir)
}

// rebuild replaces a damaged index by a complete one, unless Close comes first. Changes wait meanwhile.
func (x *Index) rebuild(damage error) {
	x.mu.Lock() // waits for running queries; later ones see the damage
	old := x.bleve
	x.bleve, x.names = nil, nameCache{} // the next index uses the same segment ids
	x.mu.Unlock()
	var closeErr error
	if old != nil { // else clear has failed to create it
		closeErr = guarded(old.Close)
	}
	if err := errors.Join(closeErr, setAside(x.dir, damage, x.log)); err != nil {
		x.log.Warn("drop the damaged search index", "err", err)
	}
	attempts := task.NewAttempts("rebuild the search index", x.log)
	defer attempts.Note(nil)
	for x.running.Err() == nil {
		index, err := create(x.dir, pagesInMemory)
		if err == nil {
			if err = x.fill(index); err == nil {
				x.bleve = index
				x.damage.Store(nil)
				return
			}
			err = errors.Join(err, index.Close())
		}
		if x.running.Err() == nil {
			attempts.Note(err)
		}
		task.Sleep(x.running, rebuildPause)
	}
}

// fill indexes all pages that exist now.
func (x *Index) fill(index *engine) error {
	b, end := newBatch(), x.pages.Position()
	for _, c := range x.starters {
		b.add(c)
	}
	for c, err := range x.pages.Changes(x.running, 0) {
		if err != nil {
			return err
		}
		if c.Page == nil {
			break
		}
		if b.add(c); c.Position >= end {
			break
		}
		if b.isFull() {
			if err := x.apply(index, b); err != nil {
				return err
			}
			b = newBatch()
		}
	}
	return x.apply(index, b)
}

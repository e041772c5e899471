package search

import (
	"context"
	"errors"
	"os"

	"github.com/erwik/erwik/storage/datadir"
)

// Clear empties the index and removes its files, which keep the words of earlier revisions. Nobody may call
// [Index.Add] meanwhile. Afterwards, feed it from the start.
func (x *Index) Clear(ctx context.Context) error {
	done := make(chan error, 1)
	select {
	case x.clears <- done:
		return <-done
	case <-x.running.Done():
		return errClosed
	case <-ctx.Done():
		return ctx.Err()
	}
}

// clear runs in the writer.
func (x *Index) clear() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.bleve == nil {
		return errClosed
	}
	if err := guarded(x.bleve.Close); err != nil {
		x.log.Warn("drop the search index", "err", err)
	}
	x.names, x.starters = nameCache{}, nil
	x.queue.restart(0) // the pages that wait may have erased text
	x.gists.drop()
	var err error
	if x.bleve, err = create(x.dir, pagesInMemory); err != nil {
		x.damage.Store(new(err))
	}
	if x.dir == "" {
		return err
	}
	return errors.Join(err, os.RemoveAll(datadir.Aside(x.dir)))
}

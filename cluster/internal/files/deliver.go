package files

import (
	"context"

	"github.com/erwik/erwik/storage"
)

// Deliver stores a whole chunk that has come another way, and ends a running fetch of it. It returns
// [storage.ErrInvalid] if the bytes do not match the name.
func (f *Fetcher) Deliver(ctx context.Context, id storage.ChunkID, data []byte) error {
	f.partsMu.Lock()
	defer f.partsMu.Unlock()
	defer f.cancelFetch(id) // its part is gone, whatever the outcome
	if err := f.store.DropPart(id); err != nil {
		return err
	}
	if err := f.store.AddPart(ctx, id, 0, data); err != nil {
		return err
	}
	if err := f.store.FinishPart(id); err != nil {
		return err
	}
	f.arrived(id)
	return nil
}

func (f *Fetcher) cancelFetch(id storage.ChunkID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if at := f.flight[id]; at != nil {
		at.cancel()
	}
}

// changePart runs a step of a fetch on the disk, unless a delivery has ended the fetch.
func (f *Fetcher) changePart(ctx context.Context, step func() error) error {
	f.partsMu.RLock()
	defer f.partsMu.RUnlock()
	if err := ctx.Err(); err != nil {
		return err
	}
	return step()
}

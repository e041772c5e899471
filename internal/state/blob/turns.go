package blob

import (
	"context"
	"sync"
)

// turns lets one caller at a time fetch each blob, so that it crosses a slow line once for all of them.
type turns struct {
	mu   sync.Mutex
	byID map[ID]chan struct{} // closed when the turn ends
}

// take waits for the caller's turn, which it must end.
func (t *turns) take(ctx context.Context, id ID) (end func(), err error) {
	for {
		ended, mine := t.try(id)
		if mine {
			return func() { t.end(id) }, nil
		}
		select {
		case <-ended:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (t *turns) try(id ID) (ended <-chan struct{}, mine bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if other := t.byID[id]; other != nil {
		return other, false
	}
	if t.byID == nil {
		t.byID = map[ID]chan struct{}{}
	}
	t.byID[id] = make(chan struct{})
	return nil, true
}

func (t *turns) end(id ID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	close(t.byID[id])
	delete(t.byID, id)
}

package storage

import (
	"fmt"
	"log/slog"
	"sync"
)

// writeLock is the mutex of Store.mu, called the write lock. It is held while a batch of commits is built and applied.
// It is a type of its own so that a part of the store can take the lock without reaching the Store.
//
// Invariant: failed is read and set only under the lock, and never becomes nil again.
type writeLock struct {
	sync.Mutex
	log    *slog.Logger
	failed error // the error that ended all writing
}

// failure returns the error that has ended all writing, or nil while the store can write. It takes the lock, so the
// caller must not hold it.
func (w *writeLock) failure() error {
	w.Lock()
	defer w.Unlock()
	return w.failed
}

// poison ends all saving and receiving until a restart, after a write has failed with err. Nobody knows whether that
// write has reached the disk, so no later commit may build on it. poison returns err wrapped in ErrPoisoned, which
// later saves get too. The caller holds the lock.
func (w *writeLock) poison(err error) error {
	w.failed = fmt.Errorf("%w: %w", ErrPoisoned, err)
	w.log.Error("write failed; saves stopped until a restart", "err", err)
	return w.failed
}

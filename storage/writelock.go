package storage

import (
	"fmt"
	"log/slog"
	"sync"
)

type writeLock struct {
	sync.Mutex
	log    *slog.Logger
	failed error // the error that ended all writing
}

func (w *writeLock) failure() error {
	w.Lock()
	defer w.Unlock()
	return w.failed
}

// poison ends all writing after a failed write, because its outcome is unknown.
func (w *writeLock) poison(err error) error {
	w.failed = fmt.Errorf("%w: %w", ErrPoisoned, err)
	w.log.Error("write failed; saves stopped until a restart", "err", err)
	return w.failed
}

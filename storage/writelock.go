package storage

import (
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

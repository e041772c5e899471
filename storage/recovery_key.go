package storage

import (
	"crypto/ed25519"
	"log/slog"
	"sync"

	"github.com/erwik/erwik/storage/datadir"
)

// KeyCheck says what the checks of the file node.key have found since Open.
type KeyCheck struct {
	Mended  bool  // the file was damaged or missing, and has been written again
	Failure error // the last check could not make it hold this node's key
}

// keyKeeper keeps the file node.key equal to the key in memory. Only a start reads that file, and no other node has a
// copy, so damage would otherwise show only when the last good copy has gone with the process.
type keyKeeper struct {
	dir *directory
	key ed25519.PrivateKey
	log *slog.Logger

	mu    sync.Mutex // held during a check, because two would write the same temporary file
	found KeyCheck
}

// mend reads the file, and writes it again if it is damaged or missing. After nil, the node can start with it.
func (k *keyKeeper) mend() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	mended, err := datadir.MendKey(k.dir.fs, k.dir.path, k.key)
	k.found.Failure = err
	if err != nil {
		k.log.Error("node key not mended", "err", err)
	}
	if mended {
		k.found.Mended = true
		k.log.Warn("node key was damaged or missing, and is written again; check the disk")
	}
	return err
}

// MendKey writes the file node.key again if it is damaged or missing. [Store.KeyCheck] has the result. The scrub,
// [ReadBack] and Close do the same.
func (s *Store) MendKey() {
	if !s.db.beginCall() { // the directory may belong to another process by now
		return
	}
	defer s.db.endCall()
	s.recovery.scrub.key.mend()
}

// KeyCheck returns what is known about the file node.key, without reading it.
func (s *Store) KeyCheck() KeyCheck {
	k := s.recovery.scrub.key
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.found
}

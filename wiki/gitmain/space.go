package gitmain

import (
	"time"

	"github.com/erwik/erwik/storage"
)

// measureEvery is how often a build asks for the free space. The store's answer can be a second old, in which a
// build writes megabytes.
const measureEvery = 100 * time.Millisecond

// checkSpace returns storage.ErrDiskFull if main must not grow, because Pebble panics or stalls if a write fails. Only
// the goroutine calls it.
func (b *builder) checkSpace() error {
	if b.lacksSpace.Load() || time.Since(b.measured) >= measureEvery {
		b.measured = time.Now()
		b.lacksSpace.Store(!b.fitsOn(b.cfg.Store.Disk()))
	}
	if b.lacksSpace.Load() || b.cfg.Store.DiskFull() {
		return storage.ErrDiskFull
	}
	return nil
}

// fitsOn reports whether main may grow. A long build leaves room for saves, since any reader's clone can begin one.
// A leader does not, because all nodes wait for it.
func (b *builder) fitsOn(disk storage.Disk) bool {
	if disk.Free >= disk.Reserve+disk.Reserve/2 {
		return true
	}
	_, _, leads := b.cfg.Quorum.Leading()
	return disk.Free >= disk.Reserve && (leads || !b.main.isFarBehind())
}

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
func (m *Main) checkSpace() error {
	if m.lacksSpace.Load() || time.Since(m.measured) >= measureEvery {
		m.measured = time.Now()
		m.lacksSpace.Store(!m.fitsOn(m.cfg.Store.Disk()))
	}
	if m.lacksSpace.Load() || m.cfg.Store.DiskFull() {
		return storage.ErrDiskFull
	}
	return nil
}

// fitsOn reports whether main may grow. A long build leaves room for saves, since any reader's clone can begin one.
// A leader does not, because all nodes wait for it.
func (m *Main) fitsOn(disk storage.Disk) bool {
	if disk.Free >= disk.Reserve+disk.Reserve/2 {
		return true
	}
	_, _, leads := m.cfg.Quorum.Leading()
	return disk.Free >= disk.Reserve && (leads || !m.isFarBehind())
}

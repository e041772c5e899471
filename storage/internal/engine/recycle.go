package engine

import "github.com/cockroachdb/pebble/v2/vfs"

// StopRecycling makes each new write-ahead log begin as an empty file, until resume is called. Otherwise Pebble
// overwrites an old log, whose bytes stay behind the new end.
func (p *PacedFS) StopRecycling() (resume func()) {
	p.addRecyclingStops(1)
	return func() { p.addRecyclingStops(-1) }
}

func (p *PacedFS) addRecyclingStops(n int) {
	p.recycling.Lock()
	defer p.recycling.Unlock()
	p.recyclingStops += n
}

// ReuseForWrite is how Pebble recycles a write-ahead log.
func (p *PacedFS) ReuseForWrite(old, name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	p.recycling.Lock()
	defer p.recycling.Unlock()
	if p.recyclingStops == 0 {
		return p.FS.ReuseForWrite(old, name, category)
	}
	if err := p.FS.Remove(old); err != nil {
		return nil, err
	}
	return p.FS.Create(name, category)
}

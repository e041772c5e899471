package storage

import (
	"sync"

	"github.com/erwik/erwik/storage/datadir"
)

// damageLog collects damage that is found while the store is open.
type damageLog struct {
	callbacks sync.WaitGroup
	mu        struct {
		sync.Mutex
		open  bool // until then, damage makes Open repair the database at once
		first string
		count uint64
	}
}

// maxDamageText is the longest description of a damage, in bytes.
const maxDamageText = 1000

// opened marks the store as open, and announces damage that was found before.
func (d *damageLog) opened(s *Store) {
	d.mu.Lock()
	d.mu.open = true
	first := d.mu.first
	d.mu.Unlock()
	if first != "" {
		d.announce(s, first)
	}
}

func (d *damageLog) isOpen() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.mu.open
}

// reset forgets the damage of a database that was replaced.
func (d *damageLog) reset() {
	d.mu.Lock()
	d.mu.first, d.mu.count = "", 0
	d.mu.Unlock()
}

// report records a damage. It announces the first one, and requests a repair.
func (d *damageLog) report(s *Store, what string) {
	if len(what) > maxDamageText {
		what = what[:maxDamageText]
	}
	d.mu.Lock()
	d.mu.count++
	first, open := d.mu.first == "", d.mu.open
	if first {
		d.mu.first = what
	}
	d.mu.Unlock()
	if first && open {
		d.announce(s, what)
	}
}

func (d *damageLog) announce(s *Store, what string) {
	s.log.Error("the database is damaged", "what", what)
	if err := s.writeRepair(repair{phase: repairWanted, reason: what}); err != nil {
		s.log.Error("repair not requested", "err", err)
	}
	if s.cfg.Damaged != nil {
		d.callbacks.Go(func() { s.cfg.Damaged(what) })
	}
}

// Damage describes damage of this disk.
type Damage struct {
	What     string // the first damage that was found since the last repair, or ""
	Times    uint64 // how often damage was found since then
	Repaired bool   // Open has repaired the database
	Kept     string // folder with the damaged database, if Repaired
	Detached int    // detached commits
}

// Damage returns the damage that was found.
func (s *Store) Damage() Damage {
	s.mu.Lock()
	behind := s.mu.detached.count
	s.mu.Unlock()
	s.damage.mu.Lock()
	defer s.damage.mu.Unlock()
	d := Damage{What: s.damage.mu.first, Times: s.damage.mu.count, Detached: behind}
	if s.repaired != nil {
		d.Repaired, d.Kept = true, s.repaired.kept
	}
	return d
}

// Disk is the space of the file system that holds the store.
type Disk = datadir.Usage

// Disk returns the space of the file system, or zeros if it does not report it.
func (s *Store) Disk() Disk { return s.space.Usage() }

// DiskFull reports whether saves are refused because the disk is nearly full.
func (s *Store) DiskFull() bool { return s.checkSpace(0) != nil }

// Failed returns the error that ended all writing, or nil.
func (s *Store) Failed() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.mu.failed
}

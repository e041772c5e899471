package storage

import (
	"log/slog"
	"sync"

	"github.com/erwik/erwik/storage/datadir"
)

// damageLog collects damage that is found while the store is open.
type damageLog struct {
	dir      *directory
	log      *slog.Logger
	onDamage func(what string) // see [Config].Damaged

	callbacks sync.WaitGroup // the running call of onDamage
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
func (d *damageLog) opened() {
	d.mu.Lock()
	d.mu.open = true
	first := d.mu.first
	d.mu.Unlock()
	if first != "" {
		d.announce(first)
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
func (d *damageLog) report(what string) {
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
		d.announce(what)
	}
}

func (d *damageLog) announce(what string) {
	d.log.Error("the database is damaged", "what", what)
	if err := d.dir.writeRepair(repair{phase: repairWanted, reason: what}); err != nil {
		d.log.Error("repair not requested", "err", err)
	}
	if d.onDamage != nil {
		d.callbacks.Go(func() { d.onDamage(what) })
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
	behind := s.logs.detached.count
	s.mu.Unlock()
	s.db.damage.mu.Lock()
	defer s.db.damage.mu.Unlock()
	d := Damage{What: s.db.damage.mu.first, Times: s.db.damage.mu.count, Detached: behind}
	if s.recovery.repaired != nil {
		d.Repaired, d.Kept = true, s.recovery.repaired.kept
	}
	return d
}

// Disk is the space of the file system that holds the store.
type Disk = datadir.Usage

// Disk returns the space of the file system, or zeros if it does not report it.
func (s *Store) Disk() Disk { return s.dir.space.Usage() }

// DiskFull reports whether saves are refused because the disk is nearly full.
func (s *Store) DiskFull() bool { return s.dir.checkSpace(0) != nil }

// Failed returns the error that ended all writing, or nil.
func (s *Store) Failed() error { return s.mu.failure() }

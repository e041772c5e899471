package storage

import (
	"log/slog"
	"sync"
)

// damageLog collects the damage that is found in one database, and requests its repair.
//
// Invariants:
//  1. Only the first damage is announced, and only once the store is open.
//  2. No other lock is taken under mu, and onDamage runs in a goroutine of its own. So report may be called under any
//     lock of the store, and from Pebble's goroutines.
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

// opened notes that Open has succeeded, so that damage requests a repair at the next start from now on. If damage was
// reported while the store opened and has not been repaired, opened makes that request at once.
func (d *damageLog) opened() {
	d.mu.Lock()
	d.mu.open = true
	first := d.mu.first
	d.mu.Unlock()
	if first != "" {
		d.announce(first)
	}
}

// isOpen reports whether Open has finished opening the store that this database belongs to. It stays false for the
// temporary databases of a repair or a restore.
func (d *damageLog) isOpen() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.mu.open
}

// reset forgets the recorded damage after a repair has built a new database, so that the old damage does not request
// another repair.
func (d *damageLog) reset() {
	d.mu.Lock()
	d.mu.first, d.mu.count = "", 0
	d.mu.Unlock()
}

// report records one finding of damage with the given description. All findings are counted, but only the first
// description is kept, truncated to maxDamageText bytes. If the store is open, the first finding also schedules a
// repair for the next start.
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

// announce logs the given description of damage, and writes the file "repair" so that the next Open repairs the
// database. It then calls [Config].Damaged, if set, in a new goroutine, because the caller may hold locks of the store.
func (d *damageLog) announce(what string) {
	d.log.Error("the database is damaged", "what", what)
	if err := d.dir.writeRepair(repair{phase: repairWanted, reason: what}); err != nil {
		d.log.Error("repair not requested", "err", err)
	}
	if d.onDamage != nil {
		d.callbacks.Go(func() { d.onDamage(what) })
	}
}

package storage

import (
	"log/slog"
	"sync"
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

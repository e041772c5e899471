package node

import (
	"fmt"
	"slices"
	"time"
)

// This file has the disasters of [TestCarriedDrill]. Each gets a place as its victim.

func (d *carriedDrill) disasters() []func(*carriedPlace) {
	return []func(*carriedPlace){
		d.loseStick, d.findOldStick, d.neglect, d.restoreOlderBackup, d.losePlace, d.forgetTooEarly, d.setWrongClock,
	}
}

func (d *carriedDrill) loseStick(p *carriedPlace) {
	d.visit(p)
	d.t.Log("== the stick is lost")
	d.useStick(newStick())
}

func (d *carriedDrill) findOldStick(p *carriedPlace) {
	d.t.Log("== an old, damaged stick turns up")
	d.useStick(d.drawer[d.random.IntN(len(d.drawer))].clone())
	d.stick.damage(d.random)
	d.visit(p)
}

// neglect lets a place fall behind by more than a small stick holds. That must not hold the others up.
func (d *carriedDrill) neglect(p *carriedPlace) {
	d.mend()
	d.t.Logf("== %s gets no visit", p)
	d.places = d.others(p)
	for range 15 {
		d.save(d.pick(d.places))
	}
	d.mend()
	d.places = append(d.places, p)
}

func (d *carriedDrill) restoreOlderBackup(p *carriedPlace) {
	at := d.random.IntN(len(p.backups))
	d.t.Logf("== %s is restored from its backup %d", p, at)
	p.caller = restored(d.t, p.caller, p.backups[at], RestoreOptions{})
	d.snoop(p)
	d.writeOff()
}

// writeOff gives up the saves that only a lost disk had.
func (d *carriedDrill) writeOff() {
	lackedBy := map[string]int{}
	for _, p := range d.places {
		for _, address := range d.missing(p) {
			lackedBy[address]++
		}
	}
	for address, count := range lackedBy {
		if count == len(d.places) {
			d.t.Logf("%s was on no other disk", address)
			delete(d.saved, address)
		}
	}
}

func (d *carriedDrill) losePlace(p *carriedPlace) {
	d.t.Logf("== %s is lost, forgotten and replaced", p)
	id := p.node.store.Node().String()
	p.stop()
	d.places, d.lost = d.others(p), append(d.lost, id)
	d.writeOff()
	d.forget(d.pick(d.places), id)
	d.mend()
	d.found(fmt.Sprint("new", p))
	d.mend()
}

func (d *carriedDrill) forgetTooEarly(p *carriedPlace) {
	d.t.Logf("== %s is forgotten, and returns", p)
	d.forget(d.pick(d.others(p)), p.node.store.Node().String())
	d.save(p)
	d.travel(d.others(p), 4)
}

func (d *carriedDrill) setWrongClock(p *carriedPlace) {
	d.mend()
	ahead := []time.Duration{-6 * 365 * 24 * time.Hour, -time.Hour, 400 * 24 * time.Hour}[d.random.IntN(3)]
	d.t.Logf("== the clock of %s is ahead by %v", p, ahead)
	p.caller = p.withClock(ahead)
	other := d.pick(d.others(p))
	for _, next := range slices.Repeat([]*carriedPlace{p, other}, 2) {
		d.visit(next)
	}
	p.want(200, "GET", "doctor", "", "check the date on both machines")
	other.want(200, "GET", "doctor", "", "check the date on both machines")
	p.caller = p.withClock(0)
}

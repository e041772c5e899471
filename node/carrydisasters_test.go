package node

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/erwik/erwik/wiki/server"
)

// This file has the disasters of [TestCarriedDrill]. Each gets a place as its victim.

func (d *carriedDrill) disasters() []func(*carriedPlace) {
	return []func(*carriedPlace){
		d.loseStick, d.findOldStick, d.neglect, d.restoreOlderBackup, d.losePlace, d.forgetTooEarly, d.setWrongClock, d.harmDisk,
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
			d.writtenOff[address] = d.saved[address]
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

// harmDisk leaves out the keys and the format, whose remedies need no other node.
func (d *carriedDrill) harmDisk(p *carriedPlace) {
	d.mend()
	cfg, earlier := p.node.cfg, d.t.TempDir()
	p.stop()
	d.must(os.CopyFS(earlier, os.DirFS(cfg.Data)))
	p.caller = startAsOperator(d.t, cfg)
	d.work()
	lacked := len(d.missing(p))
	p.stop()

	entry := "pebble"
	if others := []string{"chunks", "vector", "git", "quorum", "search", "mark", "pool"}; d.random.IntN(3) == 0 {
		entry = others[d.random.IntN(len(others))]
	}
	d.t.Logf("== the disk of %s fails in %s", p, entry)
	d.harm(filepath.Join(cfg.Data, entry), filepath.Join(earlier, entry))
	p.caller = startAsOperator(d.t, cfg)
	d.snoop(p)
	_ = p.node.writeBackup(d.t.Context(), io.Discard, server.BackupOptions{}) // the nightly backup meets the damage, if the start has not
	d.restartIfDamaged(p)
	if missing := d.missing(p); len(missing) > lacked && len(p.urgent()) == 0 {
		d.t.Fatalf("all is well at %s, which lacks %s", p, missing)
	}
	d.writeOff()
	d.mend()
}

func (d *carriedDrill) harm(path, earlier string) {
	switch d.random.IntN(4) {
	case 0:
		d.t.Log("it is removed")
		d.must(os.RemoveAll(path))
	case 1:
		d.t.Log("it is rolled back")
		d.must(os.RemoveAll(path))
		if err := os.Rename(earlier, path); !errors.Is(err, fs.ErrNotExist) {
			d.must(err)
		}
	case 2:
		d.t.Log("it is cut")
		d.rewriteLargest(path, func(content []byte, at int) []byte { return content[:at] })
	default:
		d.t.Log("a bit flips")
		d.rewriteLargest(path, func(content []byte, at int) []byte { return slices.Replace(content, at, at+1, content[at]^4) })
	}
}

// rewriteLargest changes the largest file at or below a path, if there is one.
func (d *carriedDrill) rewriteLargest(root string, change func(content []byte, at int) []byte) {
	var largest string
	var content []byte
	d.must(filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error {
		if found, err := os.ReadFile(path); err == nil && len(found) > len(content) {
			largest, content = path, found
		}
		return nil
	}))
	at := int(d.random.Float64() * float64(len(content)))
	if largest != "" {
		d.must(errors.Join(os.Remove(largest), os.WriteFile(largest, change(content, at), 0o600))) // it may be read-only
	}
}

// restartIfDamaged does what erwik serve does by itself.
func (d *carriedDrill) restartIfDamaged(p *carriedPlace) {
	if what := p.node.store.Damage().What; what != "" {
		d.t.Logf("%s restarts: %s", p, what)
		p.stop()
		p.caller = startAsOperator(d.t, p.node.cfg)
		d.snoop(p)
	}
}

func (d *carriedDrill) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

//go:build linux

package main

import (
	"errors"
	"path/filepath"
	"time"
)

// quick compares two builds, which have the same age and take the same turns. Its targets leave room for the noise of a short run.
func (b *bench) quick() error {
	if b.base == "" {
		return errors.New("-base must name the binary to compare with")
	}
	folder := filepath.Join(b.dir, "input")
	if err := errors.Join(b.writeNotes(folder, 5), writeFile(filepath.Join(folder, "Hot.md"), newWriter().page(3700, 1))); err != nil {
		return err
	}
	b.rounds += b.rounds % 2 // so that each build goes first equally often
	other := &bench{erwik: b.base, dir: b.dir}
	if err := errors.Join(b.fill("ours", folder), other.fill("base", folder)); err != nil {
		return err
	}
	ours, err := b.node("ours")
	if err != nil {
		return err
	}
	defer ours.stop()
	base, err := other.node("base")
	if err != nil {
		return err
	}
	defer base.stop()
	var memory [2]float64
	group{ours, base}.each(func(i int, p *process) error {
		memory[i] = p.idleMemory()
		return nil
	})
	b.add(row{"idle memory after a restart", memory[0], "MiB", "base", memory[1], atMost(1.25)})
	for _, c := range []struct {
		work  string
		round func(*process) (result, error)
	}{
		{"views of a hot page, 64 connections", func(p *process) (result, error) { return load(p.address, viewers, b.length, get("/Hot")) }},
		{"keyword searches", func(p *process) (result, error) { return timeQueries(keywordQueries(), p.search) }},
		{"saves, 32 clients", func(p *process) (result, error) { return b.resting(p, 32, putOwn("P"))() }},
	} {
		for _, p := range []*process{ours, base} { // a round that warms caches
			if _, err := c.round(p); err != nil {
				return err
			}
		}
		now, before, err := b.alternate(func() (result, error) { return c.round(ours) }, func() (result, error) { return c.round(base) })
		if err != nil {
			return err
		}
		b.add(row{c.work, now.rate, "/s", "base", before.rate, atLeast(0.8)})
	}
	return nil
}

// fill leaves the data of a node that has imported a folder, and has no work left for its next start.
func (b *bench) fill(name, folder string) error {
	p, err := b.nodeWith(name, folder)
	if err != nil {
		return err
	}
	defer p.stop()
	err = p.finish()
	time.Sleep(settleTime) // the index writes its file after a pause
	return err
}

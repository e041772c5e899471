package main

import (
	"errors"
	"path/filepath"
)

// quick compares two builds. Its targets leave room for the noise of a short run.
func (b *bench) quick() error {
	if b.base == "" {
		return errors.New("-base must name the binary to compare with")
	}
	folder := filepath.Join(b.dir, "input")
	if err := errors.Join(b.writeNotes(folder, 5), writeFile(filepath.Join(folder, "Hot.md"), newWriter().page(3700, 1))); err != nil {
		return err
	}
	ours, err := b.restartedWith("ours", folder)
	if err != nil {
		return err
	}
	defer ours.stop()
	base, err := (&bench{erwik: b.base, dir: b.dir}).restartedWith("base", folder)
	if err != nil {
		return err
	}
	defer base.stop()
	b.add(row{"idle memory after a restart", ours.idleMemory(), "MiB", "base", base.idleMemory(), atMost(1.25)})
	for _, c := range []struct {
		work  string
		round func(*process) (result, error)
	}{
		{"views of a hot page, 64 connections", func(p *process) (result, error) { return load(p.address, viewers, b.length, get("/Hot")) }},
		{"keyword searches", func(p *process) (result, error) { return timeQueries(keywordQueries(), p.search) }},
		{"saves, 32 clients", func(p *process) (result, error) {
			defer p.rest() // its indexing would slow the other build
			return load(p.address, 32, b.length, putOwn("P"))
		}},
	} {
		now, before, err := b.alternate(func() (result, error) { return c.round(ours) }, func() (result, error) { return c.round(base) })
		if err != nil {
			return err
		}
		b.add(row{c.work, now.rate, "/s", "base", before.rate, atLeast(0.8)})
	}
	return nil
}

func (b *bench) restartedWith(name, folder string) (*process, error) {
	p, err := b.nodeWith(name, folder)
	if err != nil {
		return nil, err
	}
	p.stop()
	return b.node(name)
}

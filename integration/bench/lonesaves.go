//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

const (
	loneSavesMethod = "A mesh of four nodes. One saves 20 short pages, 2 s apart, and then each node is searched once. " +
		"The figures are CPU time for each save, until the nodes are idle again, and the time of the slowest search. " +
		"Each round has a new mesh of each build, side by side, and the figures are medians."

	loneNodes     = 4
	loneSaveCount = 20
	loneSaveEvery = 2 * time.Second
	// loneWarmUp lets a new mesh finish forming and electing.
	loneWarmUp = 20 * time.Second
)

// loneMesh is the mesh of one build. Each round has new nodes, of which the first one saves.
type loneMesh struct {
	build *bench
	name  string
	nodes group

	saver, receiver, search []float64 // of each round, in ms
}

func (b *bench) loneSaves() error {
	release, err := b.released()
	if err != nil {
		return err
	}
	now, before := &loneMesh{build: b, name: "new"}, &loneMesh{build: release, name: "old"}
	meshes := []*loneMesh{now, before}
	round := func() error {
		slices.Reverse(meshes)
		return saveSideBySide(meshes)
	}
	var rows []row
	err = repeatUntilClear(b.rounds, round, func() bool {
		rows = []row{
			guardedCost("a receiver's CPU for saves 2 s apart", median(now.receiver), median(before.receiver), "ms"),
			guardedCost("the saving node's CPU for them", median(now.saver), median(before.saver), "ms"),
			{work: "the first search after 20 such saves", figure: median(now.search), unit: "ms", target: atMost(150)},
		}
		return areMet(rows)
	})
	if err != nil {
		return err
	}
	for _, r := range rows {
		b.add(r)
	}
	return nil
}

// saveSideBySide runs one round.
func saveSideBySide(meshes []*loneMesh) error {
	for _, m := range meshes {
		defer m.stop()
		if err := m.start(); err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
	}
	time.Sleep(loneWarmUp)
	faults := make([]error, len(meshes))
	var all sync.WaitGroup
	for i, m := range meshes {
		all.Go(func() { faults[i] = m.measure() })
		time.Sleep(loneSaveEvery / 2) // so that their saves alternate
	}
	all.Wait()
	return errors.Join(faults...)
}

func (m *loneMesh) start() error {
	var join []string
	for i := range loneNodes {
		name := fmt.Sprint(m.name, "-", i)
		if err := os.RemoveAll(filepath.Join(m.build.dir, name)); err != nil { // of the round before
			return err
		}
		p, err := m.build.node(name, join...)
		if err != nil {
			return err
		}
		m.nodes = append(m.nodes, p)
		join = []string{"--join", m.nodes[0].address}
	}
	return m.nodes.each(func(_ int, p *process) error { // so that the starter pages are indexed
		_, err := p.countFound("page")
		return err
	})
}

func (m *loneMesh) stop() {
	for _, p := range m.nodes {
		p.stop()
	}
	m.nodes = nil
}

func (m *loneMesh) measure() error {
	saver, receivers := m.nodes[0], m.nodes[1:]
	saverBefore, receiverBefore := saver.processor(), receivers.processor()
	short, tick := putShort("Lone", 0), time.Tick(loneSaveEvery)
	err := saver.send(loneSaveCount, func(client, i int, buf []byte) []byte {
		if i > 0 {
			<-tick
		}
		return short(client, i, buf)
	})
	if err != nil {
		return err
	}
	<-tick
	slowest, err := m.searchEach()
	if err != nil {
		return err
	}
	time.Sleep(settleTime) // the index writes its file after a pause
	m.nodes.rest()
	m.saver = append(m.saver, ms(saver.processor()-saverBefore)/loneSaveCount)
	m.receiver = append(m.receiver, ms(receivers.processor()-receiverBefore)/loneSaveCount)
	m.search = append(m.search, ms(slowest))
	return nil
}

// searchEach checks that each node finds all saves at once, and returns the longest time that one needs.
func (m *loneMesh) searchEach() (slowest time.Duration, err error) {
	for i, p := range m.nodes {
		begin := time.Now()
		found, err := p.countFound("in:Lone0")
		if err != nil {
			return 0, err
		}
		if found != loneSaveCount {
			return 0, fmt.Errorf("%s-%d finds %d of %d pages", m.name, i, found, loneSaveCount)
		}
		slowest = max(slowest, time.Since(begin))
	}
	return slowest, nil
}

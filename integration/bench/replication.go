//go:build linux

package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	replicationMethod = "A mesh of twelve nodes. Six are frozen until their links have ended, the others save 960 short pages, " +
		"and the six catch up. The figures are their CPU time for each save and node. Until a node has all, it bounds " +
		"how fast a mesh heals; until it is idle, it includes the catalog, search and `main`. In the last row all are " +
		"connected, and one node saves 20 pages a second. Each round has a new mesh of each build, side by side, and the figures are medians."

	meshHalf      = 6
	savesOfEach   = 160
	liveSaves     = 100
	liveSaveEvery = 50 * time.Millisecond
	// Within settleTime, an idle node returns its memory. That belongs to the catching up, and not to the next row.
	settleTime = 3 * time.Second
	// linkTimeout is a little more than the time after which a silent link ends.
	linkTimeout = 14 * time.Second
)

// replicationCost is the CPU time of a receiver for each save, in ms.
type replicationCost struct{ untilEqual, untilIdle, live float64 }

func (b *bench) replication() error {
	release, err := b.released()
	if err != nil {
		return err
	}
	ours := &replicatingMesh{build: b, name: "new"}
	released := &replicatingMesh{build: release, name: "old"}
	meshes := []*replicatingMesh{ours, released}
	round := func() error {
		slices.Reverse(meshes)
		return replicate(meshes)
	}
	var now, before replicationCost
	err = repeatUntilClear(b.rounds, round, func() bool {
		now, before = medianCost(ours.results), medianCost(released.results)
		return costGuard(before.untilEqual).isClear(now.untilEqual) && costGuard(before.untilIdle).isClear(now.untilIdle) &&
			costGuard(before.live).isClear(now.live)
	})
	if err != nil {
		return err
	}
	for i, cost := range ours.results {
		fmt.Printf("ms for each save %.3g, with %s %.3g\n", cost, lastRelease, released.results[i])
	}
	b.add(guardedCost("CPU for each replicated save, until the node has all", now.untilEqual, before.untilEqual, "ms"))
	b.add(guardedCost("the same, until it is idle", now.untilIdle, before.untilIdle, "ms"))
	b.add(guardedCost("the same for saves that arrive one by one", now.live, before.live, "ms"))
	return nil
}

func medianCost(rounds []replicationCost) replicationCost {
	var untilEqual, untilIdle, live []float64
	for _, r := range rounds {
		untilEqual = append(untilEqual, r.untilEqual)
		untilIdle = append(untilIdle, r.untilIdle)
		live = append(live, r.live)
	}
	return replicationCost{median(untilEqual), median(untilIdle), median(live)}
}

// group is some nodes of a mesh.
type group []*process

// each calls fn for all nodes at once.
func (g group) each(fn func(i int, p *process) error) error {
	faults := make([]error, len(g))
	var all sync.WaitGroup
	for i, p := range g {
		all.Go(func() { faults[i] = fn(i, p) })
	}
	all.Wait()
	return errors.Join(faults...)
}

func (g group) signal(s syscall.Signal) error {
	return g.each(func(_ int, p *process) error { return p.cmd.Process.Signal(s) })
}

func (g group) rest() {
	g.each(func(_ int, p *process) error {
		p.rest()
		return nil
	})
}

func (g group) finish() error {
	return g.each(func(_ int, p *process) error { return p.finish() })
}

// processor returns the average CPU time of the nodes.
func (g group) processor() (used time.Duration) {
	for _, p := range g {
		used += p.processor()
	}
	return used / time.Duration(len(g))
}

// await waits until all have the digest of a node, and returns their average CPU time, each at that moment.
func (g group) await(source *process) (time.Duration, error) {
	want, err := source.status()
	if err != nil {
		return 0, err
	}
	var used atomic.Int64
	err = g.each(func(_ int, p *process) error {
		for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(25 * time.Millisecond) {
			got, err := p.status()
			if err != nil || got.Digest == want.Digest {
				used.Add(int64(p.processor()))
				return err
			}
		}
		return errors.New("the digests still differ after a minute")
	})
	return time.Duration(used.Load()) / time.Duration(len(g)), err
}

// replicatingMesh is the mesh of one build. Each round has new nodes.
type replicatingMesh struct {
	build             *bench
	name              string
	savers, receivers group
	cost              replicationCost   // of this round
	results           []replicationCost // of all rounds
}

// replicate runs one round. The meshes exist side by side, because the speed of a shared machine drifts by more than
// the margin of a guard in the time that it takes to make one.
func replicate(meshes []*replicatingMesh) error {
	for _, m := range meshes {
		defer m.stop()
		if err := m.start(); err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
	}
	var savers, receivers group
	for _, m := range meshes {
		savers = append(savers, m.savers...)
		receivers = append(receivers, m.receivers...)
	}
	if err := slices.Concat(savers, receivers).finish(); err != nil {
		return err
	}
	if err := receivers.signal(syscall.SIGSTOP); err != nil {
		return err
	}
	time.Sleep(linkTimeout)
	err := savers.each(func(i int, p *process) error { return p.send(savesOfEach, putShort("Away", i%meshHalf)) })
	if err != nil {
		return err
	}
	if err := savers.finish(); err != nil {
		return err
	}
	for _, m := range meshes {
		if err := m.catchUp(); err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
	}
	faults := make([]error, len(meshes))
	var all sync.WaitGroup
	for i, m := range meshes {
		all.Go(func() { faults[i] = m.saveOneByOne() })
		time.Sleep(liveSaveEvery / 2) // so that their saves alternate
	}
	all.Wait()
	for _, m := range meshes {
		m.results = append(m.results, m.cost)
	}
	return errors.Join(faults...)
}

func (m *replicatingMesh) start() error {
	var join []string
	for i := range 2 * meshHalf {
		name := fmt.Sprint(m.name, "-", i)
		if err := os.RemoveAll(filepath.Join(m.build.dir, name)); err != nil { // of the round before
			return err
		}
		p, err := m.build.node(name, join...)
		if err != nil {
			return err
		}
		if i < meshHalf {
			m.savers = append(m.savers, p)
		} else {
			m.receivers = append(m.receivers, p)
		}
		join = []string{"--join", m.savers[0].address}
	}
	return nil
}

func (m *replicatingMesh) stop() {
	_ = m.receivers.signal(syscall.SIGCONT) // those that have ended need no stop
	for _, p := range slices.Concat(m.receivers, m.savers) {
		p.stop()
	}
	m.savers, m.receivers = nil, nil
}

// catchUp lets the frozen receivers go on.
func (m *replicatingMesh) catchUp() error {
	if _, err := m.savers.await(m.savers[0]); err != nil {
		return err
	}
	before := m.receivers.processor()
	if err := m.receivers.signal(syscall.SIGCONT); err != nil {
		return err
	}
	equal, err := m.receivers.await(m.savers[0])
	if err != nil {
		return err
	}
	m.cost.untilEqual = ms(equal-before) / (meshHalf * savesOfEach)
	if err := m.receivers.finish(); err != nil {
		return err
	}
	time.Sleep(settleTime)
	m.cost.untilIdle = ms(m.receivers.processor()-before) / (meshHalf * savesOfEach)
	return nil
}

func (m *replicatingMesh) saveOneByOne() error {
	before := m.receivers.processor()
	short, tick := putShort("Live", 0), time.Tick(liveSaveEvery)
	err := m.savers[0].send(liveSaves, func(client, i int, buf []byte) []byte {
		<-tick
		return short(client, i, buf)
	})
	err = errors.Join(err, m.receivers.finish())
	m.cost.live = ms(m.receivers.processor()-before) / liveSaves
	return err
}

// putShort saves distinct pages of 40 random words.
func putShort(folder string, node int) requests {
	rng := rand.New(rand.NewPCG(9, uint64(node)))
	return func(client, i int, buf []byte) []byte {
		text := fmt.Sprintf("\n\n# Page %d\n\n", i)
		for range 40 {
			text += fmt.Sprintf("word%d ", rng.IntN(100_000))
		}
		return put(buf, fmt.Sprintf("%s%d/Page%d", folder, node, i), client, i, text)
	}
}

//go:build linux

package main

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"syscall"
	"time"
)

const savesMethod = "Pages of 1,500 bytes. Each save goes to a page of its own, so the catalog, search and `main` can skip none. " +
	"They catch up between the rounds, and the CPU row counts that. Within a round, the build that goes first is frozen " +
	"until the other has had its turn. The limit that signs is a Go server that decodes the JSON, " +
	"signs a commit and writes its keys in one synced Pebble batch. The bare one only writes a batch, and there each client " +
	"rewrites eight pages."

// countedSaves is the number of saves whose CPU time is measured in one round.
const countedSaves = 2000

// putDistinct saves pages of 1,500 bytes, each time another.
func putDistinct(prefix string) requests {
	text := prose(rand.New(rand.NewPCG(3, 3)), 1500)
	var saves atomic.Int64
	return func(client, i int, buf []byte) []byte {
		n := saves.Add(1)
		return put(buf, fmt.Sprintf("%s%d/page-%d", prefix, n/100, n), client, i, text)
	}
}

// backToBack lets two nodes take their turns without a rest between them. That rest would be ten times as long as a
// turn, and the speed of a shared machine drifts in such a time. So the first node is frozen, and both rest afterwards.
type backToBack struct{ frozen *process }

func (b *backToBack) turn(p *process, measure func() (result, error)) func() (result, error) {
	return func() (result, error) {
		r, err := measure()
		if err != nil {
			return r, err
		}
		first := b.frozen
		if first == nil {
			b.frozen = p
			return r, p.cmd.Process.Signal(syscall.SIGSTOP)
		}
		b.thaw()
		first.rest()
		p.rest()
		return r, nil
	}
}

func (b *backToBack) thaw() {
	if b.frozen != nil {
		_ = b.frozen.cmd.Process.Signal(syscall.SIGCONT) // if it has ended, its next turn fails
		b.frozen = nil
	}
}

// resting is loading with a wait until the server is idle again, so that its work does not slow the other side.
func (b *bench) resting(p *process, clients int, r requests) func() (result, error) {
	return func() (result, error) {
		defer p.rest()
		return load(p.address, clients, b.length, r)
	}
}

// savesBench is the part that measures saves.
type savesBench struct{ *bench }

func (b savesBench) saves() error {
	node, err := b.node("saves")
	if err != nil {
		return err
	}
	defer node.stop()
	old, err := b.releasedNode("released")
	if err != nil {
		return err
	}
	defer old.stop()
	if err := b.cpuOfSaves(node, old); err != nil {
		return err
	}
	if err := b.distinctSaves(node, old); err != nil {
		return err
	}
	return b.savesOfFewPages(node)
}

func (b savesBench) distinctSaves(node, old *process) error {
	limit, err := b.limit("signed-save")
	if err != nil {
		return err
	}
	defer limit.stop()
	ours, released, theirs := putDistinct("D"), putDistinct("D"), putDistinct("D")
	var pair backToBack
	defer pair.thaw()
	for _, clients := range []int{1, 32, 128} {
		now := pair.turn(node, b.loading(node, clients, ours))
		before := pair.turn(old, b.loading(old, clients, released))
		got, err := b.guardedRates(now, before, b.loading(limit, clients, theirs))
		if err != nil {
			return err
		}
		b.add(got.row(fmt.Sprint("saves at concurrency ", clients), "limit that signs").inPlaceOf("a ratio ≥ 0.75"))
	}
	return nil
}

func (b savesBench) savesOfFewPages(node *process) error {
	limit, err := b.limit("save")
	if err != nil {
		return err
	}
	defer limit.stop()
	for _, clients := range []int{1, 32, 128} {
		ours, theirs, err := b.alternate(b.resting(node, clients, putOwn("P")), b.loading(limit, clients, putOwn("P")))
		if err != nil {
			return err
		}
		b.add(row{fmt.Sprint("saves of few pages at concurrency ", clients), ours.rate, "/s", "Go and Pebble", theirs.rate, target{}})
	}
	return nil
}

// cpuOfSaves compares a node with one of the last release. Both begin without pages.
func (b savesBench) cpuOfSaves(node, old *process) error {
	if err := (group{node, old}).finish(); err != nil {
		return err
	}
	now := &side[float64]{name: "erwik", measure: node.countingSaves()}
	before := &side[float64]{name: lastRelease, measure: old.countingSaves()}
	err := repeatUntilClear(b.rounds, inTurns(now, before), func() bool {
		return costGuard(median(before.results)).isClear(median(now.results))
	})
	if err != nil {
		return err
	}
	b.add(guardedCost("CPU for each save, until the node is idle again", median(now.results), median(before.results), "ms"))
	return nil
}

// countingSaves returns a round that gives the CPU time for each save, in ms.
func (p *process) countingSaves() func() (float64, error) {
	saves := putDistinct("C")
	return func() (float64, error) {
		used, err := p.cpuUntilIdle(func() error { return p.send(countedSaves, saves) })
		return ms(used) / countedSaves, err
	}
}

// send makes a number of requests, one after the other.
func (p *process) send(count int, r requests) error {
	c, err := newClient(p.address)
	if err != nil {
		return err
	}
	defer c.conn.Close()
	c.conn.SetDeadline(time.Now().Add(maxBusy))
	var request []byte
	for i := range count {
		request = r(0, i, request[:0])
		status, err := c.do(request)
		if err != nil {
			return err
		}
		if status/100 != 2 {
			return fmt.Errorf("status %d: %.300s", status, c.body)
		}
	}
	return nil
}

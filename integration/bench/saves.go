//go:build linux

package main

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"
)

const savesMethod = "Pages of 1,500 bytes. Each save goes to a page of its own, so the catalog, search and `main` can skip none. " +
	"They catch up between the rounds, and the CPU row counts that. The limit that signs is a Go server that decodes the JSON, " +
	"signs a commit and writes its keys in one synced Pebble batch. The bare one only writes a batch, and there each client " +
	"rewrites eight pages."

// countedSaves is the number of saves whose CPU time is measured.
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

// resting is loading with a wait until the server is idle again, so that its work does not slow the other side.
func (b *bench) resting(p *process, clients int, r requests) func() (result, error) {
	return func() (result, error) {
		defer p.rest()
		return load(p.address, clients, b.length, r)
	}
}

func (b *bench) saves() error {
	node, err := b.node("saves")
	if err != nil {
		return err
	}
	defer node.stop()
	if err := b.cpuOfSaves(node); err != nil {
		return err
	}
	for _, c := range []struct {
		limit, peer, work string
		ours, theirs      requests
		target            target
	}{
		{"signed-save", "limit that signs", "saves", putDistinct("D"), putDistinct("D"), atLeast(0.75)},
		{"save", "Go and Pebble", "saves of few pages", putOwn("P"), putOwn("P"), target{}},
	} {
		limit, err := b.limit(c.limit)
		if err != nil {
			return err
		}
		defer limit.stop()
		for _, clients := range []int{1, 32, 128} {
			ours, theirs, err := b.alternate(b.resting(node, clients, c.ours), b.loading(limit, clients, c.theirs))
			if err != nil {
				return err
			}
			b.add(row{fmt.Sprint(c.work, " at concurrency ", clients), ours.rate, "/s", c.peer, theirs.rate, c.target})
		}
	}
	return nil
}

// cpuOfSaves compares a node without pages with one of the last release.
func (b *bench) cpuOfSaves(node *process) error {
	release, err := b.released()
	if err != nil {
		return err
	}
	old, err := release.node("released")
	if err != nil {
		return err
	}
	defer old.stop()
	var each [2]float64
	for i, p := range []*process{node, old} {
		p.rest()
		used, err := p.cpuUntilIdle(func() error { return p.send(countedSaves, putDistinct("C")) })
		if err != nil {
			return err
		}
		each[i] = ms(used / countedSaves)
	}
	b.add(row{"CPU for each save, until the node is idle again", each[0], "ms", lastRelease, each[1], atMost(1)})
	return nil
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

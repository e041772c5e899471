//go:build linux

package main

import (
	"errors"
	"fmt"
	"sync"
	"syscall"
	"time"
)

const secondNodeMethod = "Each node gets half a core: it is pinned, and stopped for 20 of every 40 ms. So the clients, 32 for " +
	"each node, have a core to themselves. First one node runs, then a mesh of two. A save counts once every node has it."

const timeSlice = 20 * time.Millisecond

func (b *bench) secondNode() error {
	views1, saves1, err := b.limitedMesh(1)
	if err != nil {
		return err
	}
	views2, saves2, err := b.limitedMesh(2)
	if err != nil {
		return err
	}
	b.add(row{"page views on two nodes", views2, "/s", "one node", views1, target{}})
	b.add(row{"saves on two nodes", saves2, "/s", "one node", saves1, target{}})
	return nil
}

// limitedMesh returns the total rates of one or two nodes.
func (b *bench) limitedMesh(size int) (views, saves float64, err error) {
	nodes := make([]*process, size)
	var join []string
	for i := range nodes {
		err := onCore(0, func() (err error) {
			nodes[i], err = b.node(fmt.Sprintf("node-%d-of-%d", i+1, size), join...)
			return err
		})
		if err != nil {
			return 0, 0, err
		}
		defer nodes[i].stop()
		join = []string{"--join", nodes[0].address}
	}
	if err := errors.Join(nodes[0].save("Hot", newWriter().page(3700, 1)), await(nodes[0], nodes[size-1], 1, time.Minute)); err != nil {
		return 0, 0, err
	}
	done := make(chan struct{})
	var limiter sync.WaitGroup
	limiter.Go(func() { takeTurns(nodes, done) })
	defer limiter.Wait()
	defer close(done)
	views, viewErr := b.totalRate(nodes, func(int) requests { return get("/Hot") })
	saves, saveErr := b.totalRate(nodes, func(node int) requests { return putOwn(fmt.Sprint("N", node)) })
	return views, saves, errors.Join(viewErr, saveErr)
}

// takeTurns lets each node run in every other time slice, until done.
func takeTurns(nodes []*process, done <-chan struct{}) {
	for turn, tick := 0, time.Tick(timeSlice); ; turn++ {
		for i, n := range nodes {
			n.cmd.Process.Signal([]syscall.Signal{syscall.SIGCONT, syscall.SIGSTOP}[(turn+i)%2])
		}
		select {
		case <-tick:
		case <-done:
			for _, n := range nodes {
				n.cmd.Process.Signal(syscall.SIGCONT)
			}
			return
		}
	}
}

// totalRate loads all nodes at once, for the time of all rounds. The time until they are equal again counts too.
func (b *bench) totalRate(nodes []*process, requestsOf func(node int) requests) (rate float64, err error) {
	results, errs, begin := make([]result, len(nodes)), make([]error, len(nodes)), time.Now()
	var clients sync.WaitGroup
	for i, n := range nodes {
		clients.Go(func() { results[i], errs[i] = load(n.address, 32, time.Duration(b.rounds)*b.length, requestsOf(i)) })
	}
	clients.Wait()
	loaded := time.Since(begin)
	err = await(nodes[0], nodes[len(nodes)-1], 0, time.Minute)
	for _, r := range results {
		rate += r.rate
	}
	return rate * loaded.Seconds() / time.Since(begin).Seconds(), errors.Join(append(errs, err)...)
}

package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"syscall"
	"time"
)

const (
	replicationMethod = "Two nodes. The receiver is frozen while the other saves 1,000 short pages, as behind a partition, and " +
		"then catches up. In the last row it runs, and each save reaches it alone. The figures are the receiver's CPU time " +
		"for each save. Until the digests are equal, it bounds how fast a mesh heals; until the node is idle, it includes " +
		"the catalog, search and `main`."

	replicatedSaves = 1000
)

// replicationCost is the CPU time of a receiver for each save, in ms.
type replicationCost struct{ untilEqual, untilIdle, live float64 }

func (b *bench) replication() error {
	release, err := b.released()
	if err != nil {
		return err
	}
	now, err := b.replicate("now")
	if err != nil {
		return err
	}
	before, err := release.replicate("before")
	if err != nil {
		return err
	}
	b.add(row{"CPU for each replicated save, until the digests are equal", now.untilEqual, "ms", lastRelease, before.untilEqual, atMost(0.33)})
	b.add(row{"the same, until the node is idle", now.untilIdle, "ms", lastRelease, before.untilIdle, atMost(1)})
	b.add(row{"the same for saves that arrive one by one", now.live, "ms", lastRelease, before.live, atMost(1)})
	return nil
}

func (b *bench) replicate(name string) (cost replicationCost, err error) {
	sender, err := b.node(name + "-a")
	if err != nil {
		return cost, err
	}
	defer sender.stop()
	receiver, err := b.node(name+"-b", "--join", sender.address)
	if err != nil {
		return cost, err
	}
	defer receiver.stop()
	var equal, idle []float64
	for round := range b.rounds {
		receiver.rest()
		before := receiver.processor()
		if err := saveBehindBack(sender, receiver, fmt.Sprint("Away", round)); err != nil {
			return cost, err
		}
		equal = append(equal, ms(receiver.processor()-before)/replicatedSaves)
		receiver.rest()
		idle = append(idle, ms(receiver.processor()-before)/replicatedSaves)
	}
	live, err := receiver.cpuUntilIdle(func() error { return sender.send(replicatedSaves, putShort("Live")) })
	return replicationCost{median(equal), median(idle), ms(live) / replicatedSaves}, err
}

// saveBehindBack saves pages while the receiver is frozen, and waits until it has them.
func saveBehindBack(sender, receiver *process, folder string) error {
	if err := receiver.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	err := sender.send(replicatedSaves, putShort(folder))
	if err = errors.Join(err, receiver.cmd.Process.Signal(syscall.SIGCONT)); err != nil {
		return err
	}
	return await(sender, receiver, 0, time.Minute)
}

// putShort saves distinct pages of 40 random words.
func putShort(folder string) requests {
	rng := rand.New(rand.NewPCG(9, 9))
	return func(client, i int, buf []byte) []byte {
		text := fmt.Sprintf("\n\n# Page %d\n\n", i)
		for range 40 {
			text += fmt.Sprintf("word%d ", rng.IntN(100_000))
		}
		return put(buf, fmt.Sprintf("%s/Page%d", folder, i), client, i, text)
	}
}

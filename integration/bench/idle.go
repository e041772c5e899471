//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

const idleMethod = "Nodes that have saved one page, and then get no request for 15 s. A wake-up is a voluntary context " +
	"switch of any of the node's threads, so one timer causes several. In a mesh, most come from the heartbeats of Raft."

// activity is what the threads of a process have done since their start.
type activity struct {
	wakeUps int64
	cpu     time.Duration // more exact than processor
}

// activity leaves out threads that have ended, which those of Go hardly do.
func (p *process) activity() (a activity, err error) {
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", p.cmd.Process.Pid))
	if len(threads) == 0 {
		return a, errors.Join(fmt.Errorf("the node at %s has ended", p.address), err)
	}
	for _, thread := range threads {
		wakeUps, err1 := numberIn(filepath.Join(thread, "status"), "\nvoluntary_ctxt_switches:")
		nanoseconds, err2 := numberIn(filepath.Join(thread, "schedstat"), "")
		if err := errors.Join(err1, err2); err != nil {
			return a, err
		}
		a.wakeUps += wakeUps
		a.cpu += time.Duration(nanoseconds)
	}
	return a, nil
}

// numberIn returns the first number behind a label in a file.
func numberIn(file, label string) (int64, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(text), label)
	fields := strings.Fields(rest)
	if len(fields) == 0 {
		return 0, fmt.Errorf("%s has no number behind %q", file, label)
	}
	return strconv.ParseInt(fields[0], 10, 64)
}

// idleLoad is what a process costs while nobody uses it.
type idleLoad struct {
	wakeUps float64 // a second
	percent float64 // of one core
}

// idleLoads waits until processes are idle, and then watches all of them for a time. The second is the
// guard of the first, so they are watched for longer while that is in doubt.
func idleLoads(length time.Duration, all ...*process) ([]idleLoad, error) {
	for _, p := range all {
		p.rest()
	}
	time.Sleep(5 * time.Second) // the search index reaches the disk, and main has its commit
	before, begin := make([]activity, len(all)), time.Now()
	for i, p := range all {
		var err error
		if before[i], err = p.activity(); err != nil {
			return nil, err
		}
	}
	loads := make([]idleLoad, len(all))
	watch := func() error {
		time.Sleep(length)
		seconds := time.Since(begin).Seconds()
		for i, p := range all {
			after, err := p.activity()
			if err != nil {
				return err
			}
			loads[i].wakeUps = float64(after.wakeUps-before[i].wakeUps) / seconds
			loads[i].percent = 100 * (after.cpu - before[i].cpu).Seconds() / seconds
		}
		return nil
	}
	err := repeatUntilClear(1, watch, func() bool { return costGuard(loads[1].percent).isClear(loads[0].percent) })
	return loads, err
}

// idle measures a single node beside one of the last release, and the founder of a mesh of three.
func (b *bench) idle() error {
	release, err := b.released()
	if err != nil {
		return err
	}
	var nodes []*process
	for i, side := range []*bench{b, release, b, b, b} {
		var args []string
		if i > 2 {
			args = []string{"--join", nodes[2].address}
		}
		n, err := side.node(fmt.Sprint("idle-", i), args...)
		if err != nil {
			return err
		}
		defer n.stop()
		nodes = append(nodes, n)
		err = run(side.erwik, "page", "put", fmt.Sprint("Page ", i), os.DevNull, "--allow-empty", "--node", "http://"+n.address)
		if err != nil {
			return err
		}
	}
	loads, err := idleLoads(15*time.Second, nodes[:3]...)
	if err != nil {
		return err
	}
	alone, released, meshed := loads[0], loads[1], loads[2]
	b.add(row{work: "wake-ups of an idle node", figure: alone.wakeUps, unit: "/s", target: atMost(100)})
	b.add(guardedCost("its CPU, share of one core", alone.percent, released.percent, "%"))
	b.add(row{work: "wake-ups of the idle founder of a mesh of three", figure: meshed.wakeUps, unit: "/s"})
	return nil
}

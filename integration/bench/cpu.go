//go:build linux

package main

import (
	"time"

	"golang.org/x/sys/unix"
)

// A process is idle once it has used less than idleShare of a core for idleFor, which is longer than
// background work waits for a lull.
const (
	idleFor   = 1500 * time.Millisecond
	idleShare = 0.04
	idleLook  = 100 * time.Millisecond
	maxBusy   = 3 * time.Minute
)

// processor returns how long the process has used a core.
func (p *process) processor() time.Duration {
	const scheduledTime = 2 // with the inverted ID, it names the clock of a process, as clock_getcpuclockid(3) does
	var used unix.Timespec
	if err := unix.ClockGettime(int32(^p.cmd.Process.Pid<<3|scheduledTime), &used); err != nil {
		return 0
	}
	return time.Duration(used.Nano())
}

// rest waits until the process is idle, or for maxBusy.
func (p *process) rest() {
	const looks = int(idleFor / idleLook)
	var used []time.Duration
	for end := time.Now().Add(maxBusy); time.Now().Before(end); time.Sleep(idleLook) {
		used = append(used, p.processor())
		last := len(used) - 1
		if last >= looks && (used[last]-used[last-looks]).Seconds() < idleShare*idleFor.Seconds() {
			return
		}
	}
}

// finish waits until the node has done all that it has left for later. A few changed pages wait for a search.
func (p *process) finish() error {
	p.rest()
	_, err := p.countFound("page")
	p.rest()
	return err
}

// cpuUntilIdle returns the CPU time that work costs the process, with all that it leaves for later.
// Call finish before.
func (p *process) cpuUntilIdle(work func() error) (time.Duration, error) {
	before := p.processor()
	if err := work(); err != nil {
		return 0, err
	}
	err := p.finish()
	return p.processor() - before, err
}

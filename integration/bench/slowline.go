//go:build linux

package main

import (
	"sync/atomic"
	"time"
)

const (
	lineRate = 250 // bytes a second, each way
	// packetHeaders are those of IP and TCP, with timestamps. An acknowledgement is a packet of just those.
	packetHeaders = 52
)

// slowLine delays and counts what some proxies pass on. It takes each read for one packet, as holds for short messages.
type slowLine struct {
	isSlow atomic.Bool
	bytes  atomic.Int64
}

// throttle ends the time in which the line is fast, so that nodes can join quickly.
func (l *slowLine) throttle() { l.isSlow.Store(true) }

func (l *slowLine) wireBytes() int64 { return l.bytes.Load() }

func (l *slowLine) carry(size int) {
	l.bytes.Add(int64(size + 2*packetHeaders))
	if l.isSlow.Load() {
		time.Sleep(time.Duration(size+packetHeaders) * time.Second / lineRate)
	}
}

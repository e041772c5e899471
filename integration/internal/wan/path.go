package wan

import (
	"math/rand/v2"
	"time"
)

// Units of a Path's rate.
const (
	Kbit = 1000
	Mbit = 1000 * Kbit
)

// Path describes what happens to the packets that a host sends.
type Path struct {
	RoundTrip time.Duration // each packet takes half of it
	Rate      int           // bits a second, with the headers of IP and TCP, to all other hosts together
	Queue     time.Duration // the router drops a packet that would wait longer
	Loss      float64       // the share of packets that are lost besides
}

// Ordinary returns a path between two offices: 50 Mbit/s, a queue of 100 ms, and no loss.
func Ordinary(roundTrip time.Duration) Path {
	return Path{RoundTrip: roundTrip, Rate: 50 * Mbit, Queue: 100 * time.Millisecond}
}

// router decides the fate of the packets on one path.
type router struct {
	path Path
	rng  *rand.Rand
	free time.Time // when the queue will be empty
}

func newRouter(path Path, seed uint64) *router {
	return &router{path: path, rng: rand.New(rand.NewPCG(seed, 1))}
}

// pass returns when a packet arrives, if it does.
func (r *router) pass(now time.Time, size int) (due time.Time, arrives bool) {
	if r.free.Before(now) {
		r.free = now
	}
	if r.free.Sub(now) > r.path.Queue || r.rng.Float64() < r.path.Loss {
		return time.Time{}, false
	}
	r.free = r.free.Add(time.Duration(8*size) * time.Second / time.Duration(r.path.Rate))
	return r.free.Add(r.path.RoundTrip / 2), true
}

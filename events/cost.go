package events

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Step is the cost of a link, on a scale with the factor 1.25 that begins at 1 ms.
// The cost is the expected time for a notice and a pull of 1 KiB.
type Step uint8

// MaxStep is the highest cost, about 21 minutes.
const MaxStep Step = 63

// stepMicros holds the cost of each step in microseconds: 1000 * 1.25^i.
var stepMicros = func() (t [MaxStep + 1]uint32) {
	micros := uint64(1000 << 16)
	for i := range t {
		t[i] = uint32(micros >> 16)
		micros = micros * 5 / 4
	}
	return t
}()

// StepOf returns the step nearest above d.
func StepOf(d time.Duration) Step {
	micros := d.Microseconds()
	for s := range MaxStep {
		if int64(stepMicros[s]) >= micros {
			return s
		}
	}
	return MaxStep
}

// Micros returns the cost in microseconds.
func (s Step) Micros() uint32 { return stepMicros[min(s, MaxStep)] }

// Cost returns the cost as a duration.
func (s Step) Cost() time.Duration { return time.Duration(s.Micros()) * time.Microsecond }

// ShortID is the start of a node's ID, which names the other end of a link.
type ShortID [8]byte

// ShortOf returns the short form of id.
func ShortOf(id format.NodeID) ShortID { return ShortID(id[:8]) }

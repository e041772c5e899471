package pull

import (
	"time"

	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/storage"
)

// meter tells the node at which rate a response arrives. It counts all bytes of the connection, because other
// pulls share that.
type meter struct {
	puller   *Puller
	peer     storage.NodeID
	received func() int64

	samples   bandwidth.Meter
	roundTrip time.Duration
	counted   int64
	since     time.Time     // the start of the running sample
	storing   time.Duration // in that sample
}

// look is called whenever bytes have arrived.
func (m *meter) look() {
	now, received := time.Now(), m.received()
	if m.since.IsZero() {
		m.since, m.storing = now, 0
	} else if m.roundTrip == 0 { // most responses have ended by now
		m.roundTrip = m.puller.cfg.Node.RoundTrip(m.peer)
	}
	sample, complete := m.samples.Add(now, received-m.counted, m.roundTrip)
	m.counted = received
	if !complete {
		return
	}
	if m.storing > now.Sub(m.since)/2 { // this node is the limit, not the link
		sample.AtLeast = true
	}
	m.since, m.storing = now, 0
	m.puller.cfg.Node.NoteRate(m.peer, sample)
}

// aside runs work during which the response is not read.
func (m *meter) aside(work func() error) error {
	began := time.Now()
	err := work()
	m.storing += time.Since(began)
	return err
}

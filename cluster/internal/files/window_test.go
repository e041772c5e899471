package files

import (
	"testing"
	"time"
)

// settledWindow has fetched by satellite for some time.
func settledWindow(now time.Time, rate int64) window {
	w := newWindow(tested(satellite), pipelinedRequests)
	for i := range w.rates {
		w.rates[i] = rate
	}
	w.size, w.last.at = w.target(), now
	return w
}

func TestRequestsAreSpreadOverARoundTrip(t *testing.T) {
	now := time.Unix(0, 0)
	w := settledWindow(now, mbit)
	var wait time.Duration
	for w.hasRoom() {
		wait = w.pace(now, w.reserve(w.pieceLength()))
	}
	if wait < satellite*3/4 || wait > satellite {
		t.Errorf("the last request of a window leaves after %v", wait)
	}
}

func TestLostPacketWidensTheWindow(t *testing.T) {
	for took, widens := range map[time.Duration]bool{satellite + queueTime: false, 2*satellite + queueTime: true} {
		now := time.Unix(0, 0)
		w := settledWindow(now, 10*mbit)
		r := w.reserve(w.pieceLength())
		w.sending(now, &r)
		w.arrived(now.Add(took), r)
		if span := w.span(false); (span > 3*satellite) != widens {
			t.Errorf("after a piece that took %v, the window is for %v", took, span)
		}
	}
}

package wan

import (
	"slices"
	"testing"
	"time"
)

func TestBurstIsPacedAndItsRestDropped(t *testing.T) {
	const ms = time.Millisecond
	r := newRouter(Path{RoundTrip: 200 * ms, Rate: Mbit, Queue: 25 * ms}, 0)
	want := []time.Duration{110 * ms, 120 * ms, 130 * ms}
	for second := range int64(2) { // a pause earns no credit
		now := time.Unix(second, 0)
		var got []time.Duration
		for range 10 {
			if due, arrives := r.pass(now, 1250); arrives {
				got = append(got, due.Sub(now))
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("burst %d arrives after %v, want %v", second, got, want)
		}
	}
}

func TestLoss(t *testing.T) {
	r := newRouter(Path{Rate: Mbit, Loss: 0.01}, 0)
	lost := 0
	for second := range int64(100_000) {
		if _, arrives := r.pass(time.Unix(second, 0), mtu); !arrives {
			lost++
		}
	}
	if lost < 900 || lost > 1100 {
		t.Errorf("%d of 100,000 packets are lost, want about 1,000", lost)
	}
}

package pullconn

import (
	"testing"
)

// TestCancelledAnswersKeepTheirPlace: cancelled requests count for MaxServed
// until their answers have ended.
func TestCancelledAnswersKeepTheirPlace(t *testing.T) {
	p := &Conn{done: make(chan struct{}), served: make(map[uint64]*serving)}
	for id := range uint64(MaxServed) {
		p.served[id] = &serving{stop: make(chan struct{})}
	}
	for range 2 { // a second cancel has no effect
		if err := p.handle(Frame{Kind: frameCancel}, 3); err != nil {
			t.Fatal(err)
		}
	}
	select {
	case <-p.served[3].stop:
	default:
		t.Error("the answer was not stopped")
	}
	if len(p.served) != MaxServed {
		t.Error("a cancelled answer that is still being sent has given its place away")
	}
}

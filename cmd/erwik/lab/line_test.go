package lab

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/node"
)

// TestLineIsShared: what the nodes of one site send to the other waits in one queue.
func TestLineIsShared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLab("", 4, node.Config{})
		if err := l.throttle("e1,e4-e2,e3", 250); err != nil {
			t.Fatal(err)
		}
		for _, send := range []struct {
			from, to string
			seconds  time.Duration
		}{{"e1", "e2", 1}, {"e4", "e3", 2}, {"e1", "e3", 3}, {"e2", "e4", 1}, {"e3", "e1", 2}, {"e1", "e4", 0}} {
			w, err := l.wire(send.from + "-" + send.to)
			if err != nil {
				t.Fatal(err)
			}
			if got := w.reserve(endOf(send.from, send.to), 250-wireOverhead); got != send.seconds*time.Second {
				t.Errorf("%s to %s passes after %s, want %d s", send.from, send.to, got, send.seconds)
			}
		}
		if e2, e3, e4 := l.sponsor(1), l.sponsor(2), l.sponsor(3); e2 != "e1" || e3 != "e2" || e4 != "e1" {
			t.Errorf("e2 joins %s, e3 joins %s, e4 joins %s", e2, e3, e4)
		}
	})
}

func TestWrongLinesAreRefused(t *testing.T) {
	for _, name := range []string{"e1,e2", "e1,e2-", "e1,e2-e2", "e1,e1-e2", "e1,e9-e2", "e1,-e2", "e1,e2-e3-e4"} {
		if err := newLab("", 4, node.Config{}).throttle(name, 250); !errors.As(err, new(OptionError)) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

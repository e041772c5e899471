package presence

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/state/fact/facttest"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
)

// station is a running tracker, and what it has announced.
type station struct {
	*Tracker
	announced chan []string
}

func start(t *testing.T, m *facttest.Map, self storage.NodeID, distant bool) station {
	s := station{announced: make(chan []string, 1000)}
	s.Tracker = New(Config{
		Self: self, Facts: m.At(self), Distant: func() bool { return distant },
		Announce: func(pages []string) { s.announced <- pages },
	})
	go s.Run(t.Context())
	return s
}

func (s station) open(page string) {
	s.mu.Lock()
	s.own[editor{Ref: pageref.Ref{Page: page}}] = time.Now()
	s.mu.Unlock()
	s.changed.Notify()
}

func (s station) wantAnnounced(t *testing.T, when string, want ...string) {
	t.Helper()
	synctest.Wait()
	var got []string
	for len(s.announced) > 0 {
		got = append(got, <-s.announced...)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s: announced %q, want %q", when, got, want)
	}
}

func TestEditorsComeAndGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m facttest.Map
		here, there := start(t, &m, storage.NodeID{1}, false), start(t, &m, storage.NodeID{2}, false)
		there.open("Plan")
		here.wantAnnounced(t, "at once", "Plan")
		m.Hide(storage.NodeID{2}, true)
		here.wantAnnounced(t, "in a partition", "Plan")
		m.Hide(storage.NodeID{2}, false)
		here.wantAnnounced(t, "after it", "Plan")
		time.Sleep(expiry - time.Second)
		here.wantAnnounced(t, "before the expiry")
		time.Sleep(3 * time.Second)
		here.wantAnnounced(t, "after the expiry", "Plan")
	})
}

// TestSlowLink opens an editor each second for 90 seconds, and then lets all fall silent.
//
//suite:timing
func TestSlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m facttest.Map
		s := start(t, &m, storage.NodeID{1}, true)
		for second := range 300 {
			if second < 90 {
				s.open(fmt.Sprint(strings.Repeat("x", 900), second))
			}
			time.Sleep(time.Second)
			for _, e := range s.cfg.Facts.List() {
				if len(e.Value) > maxShared {
					t.Fatalf("an entry has %d bytes", len(e.Value))
				}
			}
		}
		if left := s.cfg.Facts.List(); m.Sets() < 3 || m.Sets() > 5 || len(left) > 0 {
			t.Errorf("%d entries were sent and %d are left; want at most one a minute, and none", m.Sets(), len(left))
		}
	})
}

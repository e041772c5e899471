package mesh

import (
	"testing"
	"time"

	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// loneCore returns a started core with one other member.
func loneCore(t *testing.T, peer format.NodeID, state ...Persist) *Core {
	t.Helper()
	self := format.NodeID{1}
	c, err := New(Config{Self: self, Verify: fakeVerify, Sign: func(m []byte) [events.SignatureSize]byte { return fakeSig(self, m) }})
	if err != nil {
		t.Fatal(err)
	}
	c.Restore(1, Restored{State: state, Admitted: []Member{{peer, self}}})
	if err := c.SetSelf(1, Self{Record: Record{Name: "self"}}); err != nil {
		t.Fatal(err)
	}
	return c
}

// TestLinkCutAtOnce: no frame ever arrives, so only the handshake says how long to wait.
func TestLinkCutAtOnce(t *testing.T) {
	for info, want := range map[LinkInfo]time.Duration{
		{RTT: time.Millisecond, Handshake: 2 * time.Millisecond}: 13 * time.Second,
		{Handshake: 2 * time.Millisecond}:                        13 * time.Second,
		{RTT: 2 * time.Second, Handshake: 4 * time.Second}:       91 * time.Second,
		{Handshake: 4 * time.Second}:                             91 * time.Second,
	} {
		peer := format.NodeID{2}
		c := loneCore(t, peer)
		c.LinkUp(1, peer, info)
		var waited time.Duration
		for c.PathTo(peer).Linked && waited < time.Hour {
			waited += time.Second
			c.Tick(Time(waited))
		}
		if waited != want {
			t.Errorf("%+v: down after %v, want %v", info, waited, want)
		}
	}
}

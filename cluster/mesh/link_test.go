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

// TestLinkWithMemberBeyondTheUnseen: joins at the same time all pass [Core.Full], so more may be admitted than are known.
func TestLinkWithMemberBeyondTheUnseen(t *testing.T) {
	c := loneCore(t, format.NodeID{2})
	for i := range byte(maxUnseen) {
		c.Admit(1, Member{Node: format.NodeID{3, i}, Sponsor: c.cfg.Self})
	}
	member, banned, stranger := format.NodeID{4}, format.NodeID{5}, format.NodeID{6}
	c.Admit(1, Member{Node: member, Sponsor: c.cfg.Self})
	c.Admit(1, Member{Node: banned, Sponsor: c.cfg.Self})
	c.Ban(1, banned)
	for peer, want := range map[format.NodeID]bool{member: true, banned: false, stranger: false} {
		c.LinkUp(2, peer, LinkInfo{})
		n := c.table.byID[peer]
		if got := n != nil && n.link != nil; got != want {
			t.Errorf("link with node %d: %v, want %v", peer[0], got, want)
		}
	}
}

package services

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
)

func TestListings(t *testing.T) {
	m := newMesh()
	var now atomic.Int64
	now.Store(1_000_000)
	m.clock = func() time.Time { return time.Unix(now.Load(), 0) }
	a, b := m.node(t, "a"), m.node(t, "b")
	put := func(n *testNode, body string) error { return n.Announce([]byte(body)) }
	for body, want := range map[string]string{
		`{"address":"10.0.0.1:80","app_name":"one","last_update":1000000.5}`: "",
		`{"address":"10.0.0.1:80","app_name":"old","last_update":999990}`:    "", // changes nothing
		`{"address":"10.0.0.2","app_name":"no port"}`:                        "",
		`{"address":"10.0.0.3:80","app_name":"x","last_update":1000301}`:     "five minutes",
		`{"address":"","app_name":"x"}`:                                      "empty",
		`{`:                                                                  "JSON",
	} {
		if err := put(a, body); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) && !strings.Contains(err.Error(), "unexpected end") {
			t.Errorf("%s: %v, want %q", body, err, want)
		}
	}
	want := map[string]Listing{"10.0.0.1:80": {"one", 1_000_000}, "10.0.0.2": {"no port", 1_000_000}}
	if got := b.gossip.live(""); !maps.Equal(got, want) {
		t.Errorf("the other node has %v, want %v", got, want)
	}
	now.Add(61)
	if got := b.gossip.live(""); len(got) != 0 {
		t.Errorf("after a minute: %v", got)
	}
	refused, err := a.AnnounceAll([]byte(`{"10.0.0.4:80":{"app_name":"four"},"a b":{"app_name":"bad"},"10.0.0.5:80":7}`))
	if err != nil || len(refused) != 2 || b.gossip.live("")["10.0.0.4:80"].App != "four" {
		t.Errorf("%v %v %v", refused, err, b.gossip.live(""))
	}
	now.Add(int64(goneTime/time.Second) + 1)
	a.gossip.forget()
	if len(a.gossip.heard)+len(b.gossip.all()) != 0 {
		t.Error("old entries stay")
	}
}

// TestExpiredListings: entries that a program never drops leave room for live ones.
func TestExpiredListings(t *testing.T) {
	n := newMesh().node(t, "a")
	list := map[string]Listing{"127.0.0.2:80": {"echo", time.Now().Unix()}}
	for i := range maxGossipEntries {
		list[fmt.Sprint("127.0.0.1:", i+1)] = Listing{"echo", time.Now().Add(-time.Hour).Unix()}
	}
	body, _ := json.Marshal(list)
	if refused, err := n.AnnounceAll(body); err != nil || len(refused) > 0 || len(n.gossip.all()) != 1 {
		t.Errorf("%d entries are kept; refused: %v, %v", len(n.gossip.all()), refused, err)
	}
}

// TestPeerWithoutPort: a peer that lists itself by its IP address is an instance at its real port, on all nodes.
func TestPeerWithoutPort(t *testing.T) {
	t.Parallel()
	m := newMesh()
	a, b := m.node(t, "a"), m.node(t, "b")
	g := newGossip(a.Services, Gossip{Peers: []string{"127.0.0.2:8000"}})
	for _, address := range []string{"127.0.0.2", "127.0.0.3"} {
		if err := g.put(api.Announcement{Address: address, App: "echo"}, nil); err != nil {
			t.Fatal(err)
		}
	}
	b.await("127.0.0.2:8000=unknown", "127.0.0.3:80=unknown")
	items, _ := b.describe(t.Context(), "", "echo", false, 0, 0)
	for _, st := range items {
		if strings.Contains(st.Reason, "80 is assumed") != (st.ID == "127.0.0.3:80") {
			t.Errorf("%s has the reason %q", st.ID, st.Reason)
		}
	}
}

func TestValidAddress(t *testing.T) {
	for address, want := range map[string]bool{
		"10.0.0.1:80": true, "10.0.0.1": true, "::1": true, "[::1]:80": true, "http://10.0.0.1:80/": true, "e1:80": true, "my_app.example": true, "e-1.example.org.:80": true,
		"bad": false, "10.0.0.1:0": false, "10.0.0.1:65536": false, "10.0.0.1:x": false, "10.0.0.999:80": false, "-a.example": false, "a..example:80": false, ":80": false,
		"a@example.org": false, "example.org/path": false, "example.org?x": false, "é.example": false, "http://": false,
	} {
		if got := validAddress(address); got != want {
			t.Errorf("%s: %t, want %t", address, got, want)
		}
	}
}

// TestRemovedInstance: other programs still list an instance that was removed, and do not bring it back.
func TestRemovedInstance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMeshInMemory()
		a, b := m.node(t, "a"), m.node(t, "b")
		a.register("one", "127.0.0.1:9", `,"check":{"ttl":"1h"}`)
		b.await("one=passing")
		echo, err := json.Marshal(a.Listed("127.0.0.1"))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := b.AnnounceAll(echo); err != nil {
			t.Fatal(err)
		}
		if _, err := b.AnnounceAll([]byte(`{"192.0.2.1:9":{"app_name":"echo"}}`)); err != nil { // its address for others
			t.Fatal(err)
		}
		b.refresh()
		b.await("one=passing")
		if err := a.Deregister(admin(), "echo", "one"); err != nil {
			t.Fatal(err)
		}
		b.await()
		for _, n := range []*testNode{a, b} {
			if _, err := n.AnnounceAll(echo); err != nil {
				t.Fatal(err)
			}
			n.refresh()
			if got := n.gossip.live(""); len(got) > 0 {
				t.Errorf("%s lists %v", n.name, got)
			}
			n.await()
		}
	})
}

// TestLists: an instance on a page is called only in networks that the operator allows.
func TestLists(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMeshInMemory()
		b := m.node(t, "b")
		m.nets = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
		a := m.node(t, "a")
		program := b.program("own", "", answer("registered"))
		b.await("own=passing")
		listed := b.listener(answer("listed"))
		for _, n := range []*testNode{a, b} {
			n.SetList("Services/echo", "echo http://"+listed+" weight=2\necho "+program.URL+"\necho http://192.0.2.1:80\nwrong\n")
		}
		for _, n := range []*testNode{a, b} {
			n.awaitSet(listed+"=passing", "own=passing", "192.0.2.1:80=unknown")
		}
		counts := make(map[string]int)
		for range 9 {
			counts[text(t, b.get("GET", "/"))]++ // b may not call it, but a may
		}
		if counts["listed"] != 6 || counts["registered"] != 3 {
			t.Errorf("calls: %v, want 6 and 3", counts)
		}
		for _, n := range []*testNode{a, b} {
			n.SetList("Services/echo", "")
		}
		a.awaitSet("own=passing")
	})
}

// TestSpread prints after how many rounds all programs know a new one.
func TestSpread(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	const tries = 20
	last := 0.0
	for size := 8; size <= 128; size *= 2 {
		total, worst := 0, 0
		for range tries {
			rounds := spreadRounds(rng, size, 2)
			total, worst = total+rounds, max(worst, rounds)
		}
		mean := float64(total) / tries
		t.Logf("%3d programs: %.1f rounds, at most %d", size, mean, worst)
		if last > 0 && mean > last+2.5 {
			t.Errorf("%d programs need %.1f rounds, half as many %.1f: that is no logarithm", size, mean, last)
		}
		last = mean
	}
}

// spreadRounds simulates programs that all know each other, one of which has news.
func spreadRounds(rng *rand.Rand, size, fanOut int) int {
	nodes := make([]*gossip, size)
	peers := make([]string, size)
	for i := range peers {
		peers[i] = fmt.Sprint("10.0.0.1:", i+1)
	}
	quiet := &Services{cfg: Config{Mesh: &testNode{mesh: newMesh()}}}
	for i := range nodes {
		nodes[i] = newGossip(quiet, Gossip{Peers: slices.Delete(slices.Clone(peers), i, i+1), FanOut: fanOut})
	}
	nodes[rng.IntN(size)].heard["news"] = Listing{"news", time.Now().Unix()}
	for round := 1; ; round++ {
		var got []string
		for _, n := range nodes {
			if n.heard["news"].App != "" {
				got = append(got, n.choose(rng.Shuffle)...)
			}
		}
		for _, to := range got {
			nodes[slices.Index(peers, to)].heard["news"] = Listing{"news", time.Now().Unix()}
		}
		if !slices.ContainsFunc(nodes, func(n *gossip) bool { return n.heard["news"].App == "" }) {
			return round
		}
	}
}

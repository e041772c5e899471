package services

import (
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/miekg/dns"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// twoCities returns two nodes in one city, and a third that is 150 ms away.
func twoCities(t *testing.T, m *testMesh) (here, nextDoor, far *testNode) {
	here, nextDoor, far = m.node(t, "a"), m.node(t, "b"), m.node(t, "c")
	nextDoor.city.Store(15)
	far.city.Store(150)
	return here, nextDoor, far
}

// guestProgram responds like a [namedGuest], if the call of served has arrived whole.
func guestProgram(name string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); string(body) == "order" && r.Header.Get(nextHeader) == "" {
			w.Header().Set("Guest", name)
		}
	}
}

// served posts some calls, and counts them by the guest that responded. Failed ones count under "".
func (n *testNode) served(calls int, streamed bool) map[string]int {
	counts := make(map[string]int)
	for range calls {
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/", strings.NewReader("order"))
		r.RemoteAddr = "127.0.0.1:1"
		if streamed {
			r.ContentLength = -1
		}
		n.Call(w, r, "echo", "/", true)
		counts[w.Header().Get("Guest")]++
	}
	return counts
}

// wantServed makes as many calls as want holds, with bodies of known and of unknown length.
func (n *testNode) wantServed(when string, want map[string]int) {
	n.t.Helper()
	calls := 0
	for _, count := range want {
		calls += count
	}
	for _, streamed := range []bool{false, true} {
		if got := n.served(calls, streamed); !maps.Equal(got, want) {
			n.t.Errorf("%s, streamed %v: the calls of %s went to %v, want %v", when, streamed, n.name, got, want)
		}
	}
}

func TestNearInstancesServe(t *testing.T) {
	t.Parallel()
	here, nextDoor, far := twoCities(t, newMesh())
	here.program("own", steadyCheck, guestProgram("own"))
	nextDoor.program("near", steadyCheck+`,"weight":3`, guestProgram("near"))
	far.program("far", steadyCheck, guestProgram("far"))
	here.await("own=passing", "near=passing", "far=passing")
	far.await("own=passing", "near=passing", "far=passing")
	here.wantServed("all work", map[string]int{"own": 5, "near": 15})
	far.wantServed("all work", map[string]int{"far": 10})

	for range 5 {
		if list := here.Nearest("", "echo", false).Instances; len(list) != 3 || list[2].ID != "far" {
			t.Errorf("the JSON list is %v, want three with the far one last", list)
		}
	}
	var firstOnPages []string
	for range 5 {
		firstOnPages = append(firstOnPages, here.Round("", "echo", false, true).Instances[0].ID)
	}
	if !slices.Contains(firstOnPages, "far") {
		t.Errorf("lists on pages began with %v, want the far instance among them", firstOnPages)
	}
	var m dns.Msg
	(&DNS{s: here.Services}).service(&m, dns.Question{Qtype: dns.TypeSRV}, "echo", here.newAsker("127.0.0.1"))
	priorities := api.Map(m.Answer, func(rr dns.RR) uint16 { return rr.(*dns.SRV).Priority })
	if want := []uint16{1, 1, 2}; !slices.Equal(priorities, want) {
		t.Errorf("SRV priorities are %v, want %v", priorities, want)
	}
}

func TestRolloutKeepsItsShares(t *testing.T) {
	t.Parallel()
	here, _, far := twoCities(t, newMesh())
	here.program("canary", steadyCheck+`,"version":"2"`, guestProgram("canary"))
	far.program("old", steadyCheck+`,"version":"1","weight":9`, guestProgram("old"))
	here.await("canary=passing", "old=passing")
	here.wantServed("two versions", map[string]int{"canary": 1, "old": 9})
}

func TestListedInstanceKeepsItsShare(t *testing.T) {
	t.Parallel()
	m := newMesh()
	m.nets = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	here, _, far := twoCities(t, m)
	address := here.listener(guestProgram("listed"))
	here.SetList("Page", "echo "+address)
	far.program("far", steadyCheck, guestProgram("far"))
	here.awaitHere(address+"=passing", "far=passing") // only this node has the list
	here.wantServed("one is listed", map[string]int{"listed": 5, "far": 5})
}

func TestFarInstanceTakesOverBeforeACheckFails(t *testing.T) {
	t.Parallel()
	here, nextDoor, far := twoCities(t, newMesh())
	nextDoor.register("stopped", "127.0.0.1:1", steadyCheck)
	far.program("far", steadyCheck, guestProgram("far"))
	here.await("stopped=passing", "far=passing")
	here.wantServed("the near one has stopped", map[string]int{"far": 5})
}

func TestBrokenNearInstanceIsQuarantined(t *testing.T) {
	t.Parallel()
	here, _, far := twoCities(t, newMesh())
	here.program("bad", steadyCheck, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusInternalServerError) })
	far.program("far", steadyCheck, guestProgram("far"))
	here.await("bad=passing", "far=passing")
	if got, want := here.served(40, false)[""], suspectCalls+badCalls+1; got > want {
		t.Errorf("%d of 40 calls failed, want at most %d", got, want)
	}
	here.await("bad=quarantined", "far=passing")
}

// fakeGuest is a deployed instance that a test fills or breaks.
type fakeGuest struct {
	namedGuest
	full, broken atomic.Bool
}

func (g *fakeGuest) IsFull() bool { return g.full.Load() }

func (g *fakeGuest) RoundTrip(r *http.Request) (*http.Response, error) {
	if body, _ := io.ReadAll(r.Body); g.broken.Load() || string(body) != "order" || r.Header.Get(offerHeader) != "" {
		return &http.Response{StatusCode: http.StatusInternalServerError, Header: http.Header{}, Body: http.NoBody}, nil
	}
	return g.namedGuest.RoundTrip(r)
}

func TestDeployedCallsOverflow(t *testing.T) {
	t.Parallel()
	here, nextDoor, far := twoCities(t, newMesh())
	wake := func(context.Context, string) (storage.NodeID, string, error) {
		return storage.NodeID{}, "", errors.New("no host")
	}
	for _, n := range []*testNode{here, nextDoor, far} {
		Hosting{n.Services}.Reserve(map[string]api.Reservation{"echo": {}}, wake)
	}
	nearGuest, farGuest := &fakeGuest{namedGuest: "near"}, &fakeGuest{namedGuest: "far"}
	for n, guest := range map[*testNode]*fakeGuest{nextDoor: nearGuest, far: farGuest} {
		if err := (Hosting{n.Services}).Host(api.Instance{Service: "echo", ID: string(guest.namedGuest), Address: "127.0.0.1:1"}, guest); err != nil {
			t.Fatal(err)
		}
	}
	for _, n := range []*testNode{here, nextDoor, far} {
		n.await("near=passing", "far=passing")
	}
	for _, n := range []*testNode{here, nextDoor} {
		n.wantServed("both have room", map[string]int{"near": 10})
		nearGuest.full.Store(true)
		n.wantServed("the near one is full", map[string]int{"far": 10})
		farGuest.full.Store(true)
		for _, streamed := range []bool{false, true} {
			if got := n.served(40, streamed); got["near"] == 0 || got["far"] == 0 || got[""] > 0 {
				t.Errorf("both are full, streamed %v: the calls of %s went to %v, want both to serve", streamed, n.name, got)
			}
		}
		nearGuest.full.Store(false)
		farGuest.full.Store(false)
	}
	nearGuest.broken.Store(true)
	if got, want := here.served(40, false)[""], suspectCalls+badCalls+1; got > want {
		t.Errorf("the near one is broken: %d of 40 calls failed, want at most %d", got, want)
	}
}

package trust

import (
	"fmt"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
)

var (
	tiers = api.Tiers{Address: 10, Total: 100, Tiers: []api.Tier{{Name: "known", Score: 30, Credits: 100, Rate: 100}}}
	epoch = time.Unix(2e9, 0)
)

// call returns 1 if the call is allowed.
func call(s *Scores, key any, remote string, after time.Duration) int {
	v := Visit{api.KeyParty.Of(fmt.Sprint(key)), remote, epoch.Add(after)}
	if s.Allow(v, 0) != nil {
		return 0
	}
	s.Served(v, "service/echo", 200, time.Millisecond)
	return 1
}

func established() *Scores {
	s := New(tiers)
	for minute := range time.Duration(30) {
		call(s, "old", "192.0.2.1:1", (minute-30)*time.Minute)
	}
	return s
}

func TestFreshKeysGainNothing(t *testing.T) {
	flood := func(keys int, remote string) (fresh int) {
		s, old := established(), 0
		for i := range 10_000 { // in ten seconds
			after := time.Duration(i) * time.Millisecond
			if fresh += call(s, i%keys, fmt.Sprintf(remote, i), after); i%10 == 0 {
				old += call(s, "old", "192.0.2.1:1", after)
			}
		}
		if old != 1000 {
			t.Errorf("the established caller got %d of 1000 calls", old)
		}
		return fresh
	}
	one, many := flood(1, "192.0.2.1:%d"), flood(1000, "192.0.2.1:%d")
	network, world := flood(1000, "[2001:db8::%d]:1"), flood(1000, "[2001:db8:%d::1]:1")
	if one != 119 || many != one || network != one || world != 1199 {
		t.Errorf("calls of one key: %d, of many: %d, of a /64: %d, of many networks: %d", one, many, network, world)
	}
}

func TestAnAddressRaisesOneKeyAtATime(t *testing.T) {
	s := New(tiers)
	for second := range 3600 {
		call(s, second%50, "192.0.2.1:1", time.Duration(second)*time.Second)
	}
	for key := range 50 {
		if r := s.Describe(api.KeyParty.Of(fmt.Sprint(key)), 0); r.Tier != "new" {
			t.Fatal(r)
		}
	}
}

func TestStandingSurvivesRestartsAndDecays(t *testing.T) {
	before, s := established(), New(tiers)
	before.Decay(epoch)
	text, _ := before.Export()
	if err := s.Import(text); err != nil || s.Describe("key/old", 0).Score != 33 {
		t.Fatal(err, s.Describe("key/old", 0))
	}
	s.Decay(epoch.Add(halfLife))
	if poor, rich := s.Describe("key/old", 99), s.Describe("key/old", 100); poor.Score != 20 || poor.Tier != "new" || rich.Tier != "known" {
		t.Error(poor, rich)
	}
}

func TestOpinions(t *testing.T) {
	s := New(tiers)
	s.Watched("node/slow", true, halfLife, time.Second)
	s.Watched("node/flaky", false, halfLife, 0)
	for _, node := range []api.Party{"node/good", "node/hidden", "node/flaky", "node/failing"} {
		s.Watched(node, true, halfLife, time.Millisecond)
		for range 40 {
			s.Forwarded(node, node != "node/failing")
		}
	}
	for node, grade := range map[string]int{"good": 100, "hidden": 100, "slow": 60, "flaky": 60, "failing": 20} {
		honest, liar := Opinions{node: s.Opinion(api.NodeParty.Of(node), node != "hidden")}, Opinions{node: {999, true}}
		got := Median(map[string]Opinions{"a": honest, "b": honest, "c": liar, node: liar})[node]
		if got != (Opinion{grade, node == "good"}) {
			t.Errorf("%s: %v", node, got)
		}
	}
}

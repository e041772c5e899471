package events

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/erwik/erwik/storage/format"
)

func TestGoldenLists(t *testing.T) {
	var all []format.NodeID
	for i := range 20 {
		all = append(all, format.NodeID{byte(10 * i), 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15})
	}
	sum := Checksum{1, 2, 3, 4, 5, 6, 7, 8, 9}
	few := ExcludeBut(all[3:6], sum)
	goldenFile(t, "exclude-but.hex", few.Append(nil))
	for i, id := range all {
		if got, want := few.Excludes(Tag(id, sum)), i < 3 || i > 5; got != want {
			t.Errorf("node %d excluded: %v", i, got)
		}
	}
}

func TestCommitEventSize(t *testing.T) {
	_, origin := goldenKey(1)
	e := NewCommit(format.LogID{Node: origin, Nonce: 1 << 63}, 1<<40, format.Hash{9}, strings.Repeat("x", 20))
	open := make([]format.NodeID, 60)
	for i := range open {
		open[i] = format.NodeID{byte(i), 7}
	}
	x := ExcludeBut(open, e.Checksum())
	if n := len(e.Append(nil, &x)); n > 300 {
		t.Errorf("a commit event that leaves 60 nodes open takes %d bytes", n)
	}
	everybody := Exclusion{}
	if n := len(e.Append(nil, &everybody)); n > 160 {
		t.Errorf("a commit event that excludes everybody takes %d bytes", n)
	}
}

func TestSignaturesBindEverything(t *testing.T) {
	key, origin := goldenKey(1)
	_, other := goldenKey(2)
	e := NewCommit(format.LogID{Node: origin, Nonce: 5}, 42, format.Hash{1}, "Page")
	e.Sign(key)
	if err := e.Verify(); err != nil {
		t.Fatal(err)
	}
	wire := e.Append(nil, &Exclusion{})
	for i := range len(wire) - 1 { // the list is not signed
		bad := bytes.Clone(wire)
		bad[i] ^= 1
		if got, _, err := DecodeEvent(bad); err == nil && got.Type == TypeCommit && got.Verify() == nil {
			t.Errorf("byte %d may be changed", i)
		}
	}
	dead := NewDead(origin, Dead{Node: other, Incarnation: 3})
	dead.Sign(key)
	dead.Dead.Removed = true
	if dead.Verify() == nil {
		t.Error("removed is not signed")
	}
	r := &Record{ID: other, Name: "x"}
	r.Sign(key)
	n := NewNeighbor(origin, r)
	n.Sign(key)
	if n.Verify() == nil {
		t.Error("a record that its subject did not sign is accepted")
	}
}

func TestCutPage(t *testing.T) {
	for _, test := range []struct{ in, want string }{
		{"", ""}, {"Home", "Home"},
		{strings.Repeat("a", 64), strings.Repeat("a", 64)},
		{strings.Repeat("a", 65), strings.Repeat("a", 64)},
		{strings.Repeat("a", 63) + "é", strings.Repeat("a", 63)},
		{strings.Repeat("é", 40), strings.Repeat("é", 32)},
		{strings.Repeat("a", 62) + "€", strings.Repeat("a", 62)},
		{"ok\xffno", "ok"}, {"\ufffd is fine", "\ufffd is fine"},
		{strings.Repeat("a", 61) + "\ufffdx", strings.Repeat("a", 61) + "\ufffd"},
	} {
		got := CutPage(test.in)
		if got != test.want || !utf8.ValidString(got) {
			t.Errorf("CutPage(%q) = %q, want %q", test.in, got, test.want)
		}
	}
}

func TestSteps(t *testing.T) {
	if StepOf(0) != 0 || StepOf(time.Millisecond) != 0 || Step(0).Cost() != time.Millisecond || StepOf(time.Hour) != MaxStep {
		t.Error("the ends of the scale")
	}
	for s := range MaxStep {
		ratio := float64((s + 1).Micros()) / float64(s.Micros())
		if ratio < 1.24 || ratio > 1.26 {
			t.Errorf("step %d to %d is a factor %.3f", s, s+1, ratio)
		}
		if got := StepOf(s.Cost()); got != s {
			t.Errorf("the cost of step %d has step %d", s, got)
		}
	}
}

func TestJSON(t *testing.T) {
	key, origin := goldenKey(1)
	_, other := goldenKey(2)
	record := &Record{ID: other, Name: "e2", Addresses: []string{"e2:8000"}, Incarnation: 4, Version: "0.1.0", MergeRules: 1}
	for _, e := range []Event{
		NewCommit(format.LogID{Node: origin, Nonce: 5}, 42, format.Hash{1}, "MyPants <are> melting"),
		NewNeighbor(origin, record),
		NewDead(origin, Dead{Node: other, Incarnation: 3, Removed: true}),
	} {
		e.Sign(key)
		e.Exclude = []format.NodeID{origin, other}
		text, err := json.Marshal(e)
		if err != nil {
			t.Fatal(err)
		}
		var back Event
		if err := json.Unmarshal(text, &back); err != nil {
			t.Fatal(err)
		}
		if back.Checksum() != e.Checksum() || back.Sig != e.Sig || len(back.Exclude) != 2 || back.Exclude[1] != other {
			t.Errorf("%s did not come back: %s", e.Type, text)
		}
		var fields map[string]any
		if err := json.Unmarshal(text, &fields); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"type", "origin", "args", "exclude", "checksum", "sig"} {
			if fields[name] == nil {
				t.Errorf("%s without %s: %s", e.Type, name, text)
			}
		}
		swapped := bytes.Replace(text, []byte(`"checksum":"`), []byte(`"checksum":"0`), 1)
		if json.Unmarshal(swapped, &back) == nil {
			t.Errorf("%s: a wrong checksum is accepted", e.Type)
		}
	}
	if _, err := json.Marshal(Event{Type: 9}); err == nil {
		t.Error("an unknown type has a JSON form")
	}
}

func TestErlang(t *testing.T) {
	_, origin := goldenKey(1)
	e := NewCommit(format.LogID{Node: origin, Nonce: 5}, 42, format.Hash{0xab}, "Page")
	hash := "ab" + strings.Repeat("0", 38)
	if got, want := e.Erlang(), `{event, commit, [{checksum, "`+hash+`"}, {exclude, []}]}`; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	e.Exclude = []format.NodeID{origin, origin}
	if got, want := e.Erlang(), `{event, commit, [{checksum, "`+hash+`"}, {exclude, ["`+origin.String()+`", "`+origin.String()+`"]}]}`; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// TestTags: nodes have equal tags only as often as by chance.
func TestTags(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	shared := 0
	for range 2000 {
		var sum Checksum
		var a, b format.NodeID
		for i := range 16 {
			sum[i], a[i], b[i] = byte(rng.Uint32()), byte(rng.Uint32()), byte(rng.Uint32())
		}
		if Tag(a, sum) == Tag(b, sum) {
			shared++
		}
	}
	if shared > 3 {
		t.Errorf("%d of 2000 pairs share a tag", shared)
	}
}

//suite:decoders
func FuzzEvent(f *testing.F) {
	key, origin := goldenKey(1)
	_, other := goldenKey(2)
	record := &Record{ID: origin, Name: "e1", Addresses: []string{"a:1"}, Incarnation: 9, Version: "v"}
	for _, e := range []Event{
		NewCommit(format.LogID{Node: origin, Nonce: 5}, 42, format.Hash{1}, "Page"),
		NewNeighbor(origin, record), NewDead(origin, Dead{Node: other, Incarnation: 3, Removed: true}),
	} {
		e.Sign(key)
		f.Add(e.Append(nil, &Exclusion{}))
		f.Add(e.Append(nil, &Exclusion{Except: []uint16{1, 7, 900}}))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		e, x, err := DecodeEvent(b)
		if err != nil {
			return
		}
		if again := e.Append(nil, &x); !bytes.Equal(again, b) {
			t.Fatalf("not canonical:\n%x\n%x", b, again)
		}
		if e.Type == TypeNewNeighbor && e.Neighbor.Valid() != nil {
			t.Fatal("a record over its limits was read")
		}
	})
}

//suite:decoders
func FuzzRecord(f *testing.F) {
	record := &Record{Name: "e1", Addresses: []string{"a:1", "b:2"}, Incarnation: 9, Version: "v"}
	f.Add(record.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if r, err := DecodeRecord(b); err == nil && !bytes.Equal(r.Append(nil), b) {
			t.Fatalf("not canonical: %x", b)
		}
	})
}

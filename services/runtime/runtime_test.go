package runtime

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/services/runtime/build"
)

func TestLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		traffic := newTraffic(4, new(counters))
		for _, step := range []struct{ open, outgoing, want int }{{0, 0, 0}, {6, 0, 150}, {0, 4, 50}, {0, 2, 1}, {-6, -6, 0}} {
			traffic.add(step.open, step.outgoing)
			time.Sleep(measureEvery)
			if got := traffic.load(); got != step.want {
				t.Errorf("%+v: %d", step, got)
			}
		}
		if traffic.add(0, maxOutgoing+1) || !traffic.closeIfIdle() || traffic.add(1, 0) {
			t.Error("a call beyond the limit, or after draining, was admitted")
		}
	})
}

func TestLogIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l logs
		w := newLineWriter(func(text string) { l.add("a", "v1", text) })
		for range 3 {
			io.WriteString(w, strings.Repeat("flood\n", 10*maxLogRate))
			time.Sleep(time.Second)
		}
		flood := l.after("a", 0)
		if len(flood) != maxLogLines || !strings.Contains(flood[maxLogLines-1].Text, "dropped") {
			t.Fatalf("%d lines are kept", len(flood))
		}
		io.WriteString(w, "\x1b[2Jone\r\n"+strings.Repeat("x", 1<<20))
		w.Close()
		got := api.Map(l.after("a", lastTime(flood).UnixNano()), func(line api.LogLine) string { return line.Text })
		if !slices.Equal(got, []string{" [2Jone", strings.Repeat("x", maxLogLine) + "…"}) {
			t.Errorf("%.100q", got)
		}
	})
}

func TestMemory(t *testing.T) {
	for text, want := range map[string]int64{"128MiB": 128 << 20, "1.5 gb": 3 << 29, "64m": 64 << 20, "1,5G": 0, "-1M": 0, "NaN": 0, "1e30G": 0, "M": 0} {
		if got := (&spec{Memory: text}).memory(); got != want {
			t.Errorf("%q: %d, want %d", text, got, want)
		}
	}
}

func TestFullHostCanUpgrade(t *testing.T) {
	h := hostView{hostFact: hostFact{Offer: Offer{Drivers: []string{"js"}, Capacity: 3}}, instances: map[string][]instanceFact{
		"a": {{State: draining, Cost: 2}, {State: starting, Cost: 2}}, "b": {{State: running, Cost: 1}}, "c": {{State: failed, Cost: 1}},
	}}
	for name, fits := range map[string]bool{"b": true, "c": false, "d": false} {
		if got := h.misfit(&version{Spec: spec{Name: name, Cost: 1}, Plan: build.Plan{Driver: "js"}}); (got == "") != fits {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestHiddenPageIsNotNamed(t *testing.T) {
	d := deployment{Current: &version{Spec: spec{Name: "a", From: "wiki:Secret", Doc: "Secret", Env: map[string]string{"K": "Secret"}}}}
	if text, _ := json.Marshal(d.describe(nil, authz.Principal{})); bytes.Contains(text, []byte("Secret")) {
		t.Errorf("%s", text)
	}
}

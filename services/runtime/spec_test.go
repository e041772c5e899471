package runtime

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/runtime/build"
)

// specWith returns the default settings, with some fields of JSON.
func specWith(t *testing.T, fields string) *spec {
	s := webSpec()
	must(t, json.Unmarshal([]byte("{"+fields+"}"), &s))
	return &s
}

func TestSettingsAtTheirLimits(t *testing.T) {
	text := func(length int) string { return `"` + strings.Repeat("a", length) + `"` }
	for _, c := range []struct{ field, good, bad, named string }{
		{"name", text(63), text(64), ""},
		{"name", `"a-1"`, `"a-"`, ""},
		{"driver", `"js"`, `"jvm"`, ""},
		{"min", "0", "-1", ""},
		{"min", "4", "5", "max"},
		{"max", "1000", "1001", ""},
		{"cost", "1", "0", ""},
		{"price", "0", "-1", ""},
		{"scale_up", "100", "101", "scale-up"},
		{"scale_down", "79", "80", "scale-down"},
		{"concurrency", "1024", "1025", ""},
		{"cpus", "1024", "1025", ""},
		{"memory", `"1MiB"`, `"1023KiB"`, ""},
		{"timeout", `"10ms"`, `"9ms"`, ""},
		{"timeout", `"15m"`, `"15m1s"`, ""},
		{"cooldown", `"24h"`, `"a day"`, ""},
		{"poll", `"0"`, `"99ms"`, ""},
		{"check", `"/health"`, `"http://other.example/"`, ""},
		{"sidecars", "[{},{},{},{},{},{},{},{}]", "[{},{},{},{},{},{},{},{},{}]", ""},
		{"doc", text(9 << 10), text(10 << 10), "endpoints"},
		{"env", `{"A":` + text(63<<10) + `}`, `{"A":` + text(64<<10) + `}`, ""},
		{"env", `{"_a1":""}`, `{"1a":""}`, ""},
		{"env", `{"PORTS":""}`, `{"PORT":""}`, ""},
		{"on", `"a.>"`, `">"`, ""},
		{"to", `"b","on":"a"`, `"b"`, ""},
		{"to", `"b","on":"a"`, `"wiki.changed","on":"a"`, ""},
		{"price", "1", `1,"on":"a"`, ""},
	} {
		check := func(value string) error {
			return CheckSpec(api.ServiceSpec(*specWith(t, fmt.Sprintf("%q:%s", c.field, value))))
		}
		if err := check(c.good); err != nil {
			t.Errorf("%s %.40s: %v", c.field, c.good, err)
		}
		if err := check(c.bad); !strings.HasPrefix(fmt.Sprint(err), cmp.Or(c.named, c.field)+": ") {
			t.Errorf("%s %.40s: %v", c.field, c.bad, err)
		}
	}
}

func TestSettingsThatADriverWouldIgnore(t *testing.T) {
	for _, c := range []struct{ driver, fields, want string }{
		{"js", `"command":["x"]`, "needs --driver process or container"},
		{"process", `"command":["x"]`, "<nil>"},
		{"process", ``, "say how to start it"},
		{"process", `"command":["x"],"sidecars":[{"image":"db"}]`, "a sidecar needs a command"},
		{"container", `"sidecars":[{"image":"db"}]`, "<nil>"},
		{"container", `"sidecars":[{"image":"--flag"}]`, "a sidecar needs a command"},
		{"container", `"env":{"A":"1\n2"}`, "cannot pass line breaks"},
	} {
		wantText(t, specWith(t, c.fields).checkFor(build.Plan{Driver: c.driver}), c.want)
	}
}

func TestPageAndRevision(t *testing.T) {
	for from, want := range map[string]string{
		"wiki:A": "A, true", "wiki:A#0123abc": "A,0123abc true", "wiki:C#": "C#, true", "wiki:A#12": "A#12, true",
		"image:A": ", false",
	} {
		name, revision, ok := (&spec{From: from}).page()
		if got := fmt.Sprintf("%s,%s %t", name, revision, ok); got != want {
			t.Errorf("%s: got %s, want %s", from, got, want)
		}
	}
}

func TestOfferNamesItsFlag(t *testing.T) {
	for want, offer := range map[string]Offer{
		"<nil>": {Drivers: []string{"js", "wasm"}}, "--runtime": {Drivers: []string{"jvm"}},
		"--capacity": {Capacity: -1}, "--host-cost": {Cost: -1},
		"--label": {Labels: map[string]string{"a": strings.Repeat("x", maxLabels)}},
	} {
		wantText(t, offer.Check(), want)
	}
}

package runtime

import (
	"testing"

	"github.com/erwik/erwik/services/runtime/driver"
)

func TestOnlyNewProcessesGetDefaults(t *testing.T) {
	process := func(defaults bool) *version {
		v := &version{Defaults: defaults}
		v.Plan.Driver = driver.Process
		return v
	}
	first := process(false)
	first.follow(deployment{}, order{})
	if !first.Defaults {
		t.Error("a new service got no defaults, want them")
	}
	for _, want := range []bool{false, true} {
		next := process(false)
		next.follow(deployment{Current: process(want), Home: &home{}}.stopped(), order{})
		if next.Defaults != want {
			t.Errorf("after a stop with a volume: got defaults %t, want %t", next.Defaults, want)
		}
	}
	for name, o := range map[string]order{"run": {}, "run --yes": {confirmed: true}, "redeploy": {again: true}, "commit": {polled: true}} {
		for _, want := range []bool{false, true} {
			next := process(false)
			next.follow(deployment{Current: process(want)}, o)
			if next.Defaults != want {
				t.Errorf("%s: got defaults %t, want %t, as in the last version", name, next.Defaults, want)
			}
		}
	}
}

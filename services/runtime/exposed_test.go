package runtime

import (
	"testing"

	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/driver"
)

func TestServiceThatHasUsedPortKeepsToIt(t *testing.T) {
	plan := build.Plan{Driver: driver.Container}
	for old, want := range map[*version]bool{nil: true, {Plan: plan}: false, {Plan: plan, Exposed: true}: true} {
		v := &version{Plan: plan}
		v.follow(deployment{Current: old}, order{})
		if v.Exposed != want {
			t.Errorf("after %+v: got Exposed %t, want %t", old, v.Exposed, want)
		}
	}
}

package runtime

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/stray"
)

func TestAdviceForAFirstMount(t *testing.T) {
	s := webSpec()
	got := s.remedy(stray.Report{Mounts: []string{"data"}})
	if !strings.HasPrefix(got, "to keep") || !strings.HasSuffix(got, "--mount data --env DATA_DIR=") {
		t.Errorf("got %q", got)
	}
}

func TestWarningOfADroppedDataDirOutlastsAStop(t *testing.T) {
	next := version{Spec: webSpec()}
	next.Spec.Volume = true
	old := next
	old.Spec.Env = map[string]string{"DATA_DIR": "store"}
	var got string
	adviseOnData(deployment{Current: &old}.stopped(), &next, func(line string) { got += line })
	if want := "--env DATA_DIR=store"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
}

func TestAdviceForAMountThatLooksLikeAFile(t *testing.T) {
	with := func(kind string, mounts ...string) *version {
		v := &version{Spec: webSpec()}
		v.Plan.Driver, v.Spec.Mounts = kind, mounts
		return v
	}
	for _, c := range []struct {
		old, next *version
		want      bool
	}{
		{nil, with(driver.Container, "data.db"), true},
		{nil, with(driver.Container, "uploads", "conf.d/"), false},
		{nil, with(driver.Process, "data.db"), false},
		{with(driver.Container, "data.db"), with(driver.Container, "data.db"), false},
	} {
		var got string
		adviseOnData(deployment{Current: c.old}, c.next, func(line string) { got += line })
		if strings.Contains(got, "mount the folder that holds it") != c.want {
			t.Errorf("%s with %q: got %q, want advice: %v", c.next.Plan.Driver, c.next.Spec.Mounts, got, c.want)
		}
	}
}

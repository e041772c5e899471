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

func TestDroppingDataNeedsAConfirmation(t *testing.T) {
	with := func(hasVolume bool, mounts ...string) *version {
		v := &version{Spec: webSpec()}
		if v.Spec.Volume, v.Spec.Mounts = hasVolume, mounts; hasVolume {
			v.Home = &home{Name: "e1"}
		}
		return v
	}
	running := deployment{Current: with(true, "data", "logs"), Home: &home{Name: "e1"}}
	for name, c := range map[string]struct {
		old  deployment
		next *version
		want string
	}{
		"the same mounts":          {running, with(true, "logs", "data"), ""},
		"one mount less":           {running, with(true, "data"), "add --mount logs"},
		"no flag":                  {running, with(false), "add --mount data --mount logs"},
		"no flag after a stop":     {running.stopped(), with(false), "add --volume"},
		"after a confirmed change": {deployment{Current: with(false), Home: running.Home}, with(false), ""},
	} {
		err := checkDataKept(c.old, c.next, false, func(string) {})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
		if err := checkDataKept(c.old, c.next, true, func(string) {}); err != nil {
			t.Errorf("%s, with --yes: got %v, want no error", name, err)
		}
	}
}

package runtime

import (
	"slices"
	"testing"
)

func TestOutputOfSeveralHostsIsShownOnce(t *testing.T) {
	var got []string
	output := newTrialOutput(func(line string) { got = append(got, line) })
	for _, host := range []string{"a", "b"} {
		report := output.of(host)
		report("trying on " + host)
		report("no module")
		report("no module")
	}
	want := []string{"trying on a", "no module", "no module", "trying on b", "note: lines that b only repeats are left out"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

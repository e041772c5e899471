package volume

import (
	"strings"
	"testing"
)

func TestFindingsNameUncheckedVolumes(t *testing.T) {
	f := In(t.TempDir())
	if got := f.Findings(); len(got) > 0 {
		t.Errorf("without volumes: %+v", got)
	}
	must(t, f.Create("shop"))
	if got := f.Findings(); len(got) != 1 || !strings.Contains(got[0].Text, "shop") {
		t.Errorf("got %+v", got)
	}
}

package runtime

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/compute/runtime/stray"
)

func TestAdviceForAFirstMount(t *testing.T) {
	for _, c := range []struct {
		mayRead               bool
		condition, start, end string
	}{
		{false, "", "to keep", "--mount data --env DATA_DIR="},
		{false, "it needs --yes", "to keep", "--mount data"},
		{true, "it needs --yes", "it needs --yes", "--mount data --env DATA_DIR="},
	} {
		s := webSpec()
		got := s.remedy(stray.Report{Mounts: []string{"data"}, MayReadDataDir: c.mayRead}, c.condition)
		if !strings.HasPrefix(got, c.start) || !strings.HasSuffix(got, c.end) {
			t.Errorf("got %q, want %q ... %q", got, c.start, c.end)
		}
	}
}

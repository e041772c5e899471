package uploadlimit

import (
	"errors"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesize"
)

type switches struct {
	Switches
	isOn bool
}

func (s switches) Active(string) bool { return s.isOn }

func TestLimits(t *testing.T) {
	for name, c := range map[string]struct {
		isAllowed  bool
		max        int64
		most       int64
		refusal    string
		unattended bool // a synced folder may bring a file of most bytes
	}{
		"allowed":     {true, 0, filesize.Max, "2 GiB", true},
		"by default":  {false, 0, filesize.Max, "2 GiB", false},
		"lower bound": {false, 1 << 20, 1 << 20, "--max-file", true},
	} {
		l := &Limit{Switches: switches{isOn: c.isAllowed}, Max: c.max}
		if got, err := l.Most(), l.Check(c.most); got != c.most || err != nil {
			t.Errorf("%s: got the limit %d, %v; want %d", name, got, err, c.most)
		}
		got, ok := errors.AsType[*api.Error](l.Check(c.most + 1))
		if !ok || got.Code != "too_large" || !strings.Contains(got.Detail.String()+got.Next.String(), c.refusal) {
			t.Errorf("%s: got the refusal %v, want too_large with %q", name, got, c.refusal)
		}
		if err := l.CheckUnattended(c.most); (err == nil) != c.unattended {
			t.Errorf("%s: unattended: got %v, want it to pass: %v", name, err, c.unattended)
		}
	}
}

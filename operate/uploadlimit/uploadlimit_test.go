package uploadlimit

import (
	"errors"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/internal/state/capability"
)

type mesh struct {
	capability.Gate
	isActive, isNew bool
	old             []string
}

func (m mesh) Active(string) bool                         { return m.isActive }
func (m mesh) IsBornWith(string) bool                     { return m.isNew }
func (m mesh) Lacking(string) ([]string, []string, error) { return m.old, nil, nil }

func TestLimits(t *testing.T) {
	for name, c := range map[string]struct {
		mesh       mesh
		max        int64
		most       int64
		refusal    string
		unattended bool // a synced folder may bring a file of most bytes
	}{
		"active":      {mesh{isActive: true}, 0, filesize.Max, "2 GiB", true},
		"new wiki":    {mesh{isNew: true}, 0, filesize.Max, "2 GiB", false},
		"upgraded":    {mesh{}, 0, filesize.MaxSmall, "erwik file allow-large", true},
		"older node":  {mesh{isNew: true, old: []string{"attic"}}, 100 << 20, filesize.MaxSmall, "64 MiB: attic", true},
		"lower bound": {mesh{}, 1 << 20, 1 << 20, "--max-file", true},
	} {
		l := &Limit{cfg: Config{Capabilities: c.mesh, Max: c.max}}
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

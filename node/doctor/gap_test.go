package doctor

import (
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
)

func TestWaitForAParentEnds(t *testing.T) {
	for _, c := range []struct {
		waited  time.Duration
		copying *api.Copy
		fails   bool
	}{
		{time.Minute, nil, false},
		{time.Hour, nil, true},
		{time.Hour, &api.Copy{Missing: 9}, true},
		{time.Hour, &api.Copy{Missing: 5000}, false},
		{48 * time.Hour, &api.Copy{Missing: 5000}, true},
	} {
		if got := pendingFinding(9, c.waited, c.copying); (got.Level == api.LevelAct) != c.fails {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

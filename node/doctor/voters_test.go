package doctor

import (
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
)

func TestSoleVoterIsNoted(t *testing.T) {
	if got := soleVoterFindings([]string{"e1"}, 3); len(got) != 1 || got[0].Level != api.LevelNote {
		t.Errorf("one voter of three nodes: %v", got)
	}
	if got := append(soleVoterFindings([]string{"e1"}, 2), soleVoterFindings([]string{"e1", "e2", "e3"}, 4)...); len(got) > 0 {
		t.Errorf("nothing could be better, but: %v", got)
	}
}

func TestMissingLeaderIsReported(t *testing.T) {
	threeCities := api.Sites{Sites: []api.Site{{Nodes: []string{"e1"}}, {Nodes: []string{"e2"}}, {Nodes: []string{"e3"}}}}
	village := api.Sites{Sites: []api.Site{{Nodes: []string{"e1"}}, {Nodes: []string{"e2", "e3"}}}}
	others := []string{"e2", "e3"}
	for name, c := range map[string]struct {
		election
		acts bool
	}{
		"an election":                       {election{5 * time.Second, 3, others, threeCities}, false},
		"no site has a majority":            {election{time.Minute, 3, others, threeCities}, true},
		"the other site has a majority":     {election{time.Minute, 3, others, village}, false},
		"the other site sends no word":      {election{4 * time.Minute, 3, others, village}, true},
		"a newcomer knows no voters so far": {election{time.Minute, 0, others, threeCities}, false},
		"no slow line explains it":          {election{time.Minute, 3, nil, api.Sites{}}, true},
	} {
		got := c.finding(false)
		if (got.Level == api.LevelAct) != c.acts || !strings.Contains(got.Text, "no leader") {
			t.Errorf("%s: got %+v, want \"no leader\", as a problem: %v", name, got, c.acts)
		}
	}
}

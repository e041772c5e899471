package doctor

import (
	"testing"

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

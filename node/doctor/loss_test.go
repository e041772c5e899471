package doctor

import (
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
)

func TestRemovedDatabaseNeedsTheOperator(t *testing.T) {
	if got := removedFindings(t.TempDir()); len(got) != 1 || got[0].Level != api.LevelAct {
		t.Errorf("got %+v", got)
	}
}

func TestCorrectedClockAgesNoStick(t *testing.T) {
	now := time.Now()
	carried := &api.Carried{Written: now.Add(-time.Hour), Arrived: now.AddDate(-6, 0, 0)}
	if got := carriedReport(api.Node{Carried: carried}, now); got.Level != api.LevelOK {
		t.Errorf("got %+v", got)
	}
}

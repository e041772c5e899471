package cluster

import (
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
)

func TestCopyIsToldFromOrdinarySaves(t *testing.T) {
	type step struct {
		held, lacking, rumored     uint64
		empty, behind, unconfirmed bool
		copying                    bool
	}
	for name, steps := range map[string][]step{
		"steady saves":       {{held: 1, lacking: 3}, {held: 4, lacking: 3}, {held: 9, lacking: 1}},
		"a few commits late": {{held: 1, lacking: 3}, {held: 2, lacking: 2, copying: true}, {held: 4}},
		"a long absence":     {{held: 1, lacking: 99, copying: true}, {held: 98, lacking: 2, copying: true}, {held: 100}},
		"a short first copy": {{empty: true, copying: true}, {held: 1, lacking: 2, copying: true}, {held: 3}},
		"the source leaves":  {{held: 1, lacking: 99, copying: true}, {held: 9, behind: true, copying: true}, {held: 9}},
		"a saver leaves":     {{held: 1, lacking: 1}, {held: 1, lacking: 1, copying: true}, {held: 1, behind: true}},
		"the admission comes before the comparison": {
			{empty: true, copying: true}, {held: 1, unconfirmed: true, copying: true}, {held: 1},
		},
		"the neighbor copies": {{held: 1, rumored: 99, copying: true}, {held: 98, rumored: 2, copying: true}, {held: 100}},
		"a copier has saved":  {{held: 100, rumored: 2}, {held: 100, rumored: 2}},
	} {
		var s copyState
		now := time.Now()
		for i, step := range steps {
			now = now.Add(2 * copyDelay)
			holding := mesh.Holding{Held: step.held, Rumored: step.rumored, Confirmed: !step.unconfirmed}
			s.observe(now, copyFacts{Holding: holding, lacking: step.lacking, empty: step.empty, behind: step.behind})
			if got := s.current.Load() != nil; got != step.copying {
				t.Errorf("%s, step %d: copying is %v", name, i, got)
			}
			if step.lacking == 0 && s.told.Goal != 0 {
				t.Errorf("%s, step %d: the node tells of a goal that no neighbor has shown", name, i)
			}
		}
		if s.told != (mesh.Copy{}) {
			t.Errorf("%s: at the end, the node still tells of %+v", name, s.told)
		}
	}
}

func TestFirstCopyKeepsItsGoalWithoutNeighbors(t *testing.T) {
	s := copyState{told: mesh.Copy{Goal: 100, First: true}}
	s.observe(time.Now(), copyFacts{Holding: mesh.Holding{Held: 40}})
	if c := s.current.Load(); c == nil || c.Held != 40 || c.Missing != 60 {
		t.Errorf("got %+v, want 40 held and 60 missing", c)
	}
}

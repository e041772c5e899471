package cluster

import (
	"testing"
	"time"
)

func TestCopyIsToldFromOrdinarySaves(t *testing.T) {
	type step struct {
		facts   copyFacts
		copying bool
	}
	for name, steps := range map[string][]step{
		"steady saves":       {{copyFacts{held: 1, lacking: 3}, false}, {copyFacts{held: 4, lacking: 3}, false}, {copyFacts{held: 9, lacking: 1}, false}},
		"a few commits late": {{copyFacts{held: 1, lacking: 3}, false}, {copyFacts{held: 2, lacking: 2}, true}, {copyFacts{held: 4}, false}},
		"a long absence":     {{copyFacts{held: 1, lacking: 99}, true}, {copyFacts{held: 98, lacking: 2}, true}, {copyFacts{held: 100}, false}},
		"a short first copy": {{copyFacts{first: true}, true}, {copyFacts{held: 1, lacking: 2}, true}, {copyFacts{held: 3}, false}},
		"the source leaves":  {{copyFacts{held: 1, lacking: 99}, true}, {copyFacts{held: 9, behind: true}, true}, {copyFacts{held: 9}, false}},
		"a saver leaves":     {{copyFacts{held: 1, lacking: 1}, false}, {copyFacts{held: 1, lacking: 1}, true}, {copyFacts{held: 1, behind: true}, false}},
	} {
		var s copyState
		now := time.Now()
		for i, step := range steps {
			now = now.Add(2 * copyDelay)
			s.observe(now, step.facts)
			if got := s.current.Load() != nil; got != step.copying {
				t.Errorf("%s, step %d: copying is %v", name, i, got)
			}
		}
	}
}

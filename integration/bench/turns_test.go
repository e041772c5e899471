//go:build linux

package main

import (
	"errors"
	"io"
	"strings"
	"testing"
)

// scripted returns a side that gives some rates, and then the last one for ever. It logs its turns.
func scripted(log *strings.Builder, name string, perSecond ...float64) func() (result, error) {
	return func() (result, error) {
		turn := strings.Count(log.String(), name)
		log.WriteString(name)
		return result{rate: perSecond[min(turn, len(perSecond)-1)]}, nil
	}
}

func TestGuardInDoubtGetsMoreRounds(t *testing.T) {
	for name, c := range map[string]struct {
		ours   []float64
		series int
		median float64
	}{
		"clear":            {[]float64{96}, 1, 96},
		"one bad round":    {[]float64{50, 100}, 2, 100},
		"near the bound":   {[]float64{92}, maxSeries, 92},
		"all rounds count": {[]float64{80, 80, 80, 80, 100}, maxSeries, 80},
	} {
		var log strings.Builder
		b := bench{rounds: 1}
		got, err := b.guardedRates(scripted(&log, "o", c.ours...), scripted(&log, "r", 100), scripted(&log, "p", 200))
		if want := (rates{c.median, 100, 200}); err != nil || got != want {
			t.Errorf("%s: got %v and %v, want %v", name, got, err, want)
		}
		if want := strings.Repeat("oprrpo", c.series); log.String() != want {
			t.Errorf("%s: the turns are %s, want %s", name, &log, want)
		}
	}
}

func TestTargetInDoubtGetsMoreRounds(t *testing.T) {
	for name, c := range map[string]struct {
		ours           []float64
		series, missed int
	}{
		"clear":            {[]float64{60}, 1, 0},
		"one bad round":    {[]float64{20, 60}, 2, 0},
		"one lucky round":  {[]float64{60, 45}, maxSeries, 1},
		"all rounds count": {[]float64{40, 40, 40, 40, 100}, maxSeries, 1},
	} {
		var log strings.Builder
		b := bench{rounds: 1}
		err := b.compareRates("work", "peer", 0.5, scripted(&log, "o", c.ours...), scripted(&log, "p", 100))
		if err != nil || b.missed != c.missed {
			t.Errorf("%s: %d missed and %v, want %d", name, b.missed, err, c.missed)
		}
		if want := strings.Repeat("oppo", c.series); log.String() != want {
			t.Errorf("%s: the turns are %s, want %s", name, &log, want)
		}
	}
}

func TestFailedRoundNamesItsSide(t *testing.T) {
	var log strings.Builder
	b := bench{rounds: 1}
	broken := func() (result, error) { return result{}, io.EOF }
	_, err := b.guardedRates(scripted(&log, "o", 1), broken, scripted(&log, "p", 1))
	if !errors.Is(err, io.EOF) || !strings.HasPrefix(err.Error(), lastRelease) {
		t.Errorf("got %v", err)
	}
}

func TestMedianRowsRepeatOnlyWhileOneMisses(t *testing.T) {
	for _, c := range []struct {
		figures []float64 // of all rounds that must run
		want    float64
	}{
		{[]float64{9}, 9},
		{[]float64{12, 8, 9}, 9},
		{[]float64{12, 11, 7, 8, 10}, 10},
		{[]float64{12, 11, 7, 13, 14}, 12},
	} {
		rounds := 0
		rows, err := medianRows(func() ([]row, error) {
			rounds++
			figure := c.figures[rounds-1]
			return []row{{figure: figure, target: atMost(10)}, {figure: float64(rounds)}}, nil
		})
		if err != nil || rounds != len(c.figures) || rows[0].figure != c.want || rows[1].figure != float64(rounds+1)/2 {
			t.Errorf("%v: got %v after %d rounds: %v", c.figures, rows, rounds, err)
		}
	}
}

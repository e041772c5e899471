//go:build linux

package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// maxSeries is how many series of rounds a guard or target gets at most.
const maxSeries = 3

// side is one of the things that a row compares.
type side[T any] struct {
	name    string
	measure func() (T, error)
	results []T // one for each round
}

// inTurns returns a function that runs one round of each side. Their order is reversed from round to round.
func inTurns[T any](sides ...*side[T]) (round func() error) {
	return func() error {
		for _, s := range sides {
			got, err := s.measure()
			if err != nil {
				return fmt.Errorf("%s: %w", s.name, err)
			}
			s.results = append(s.results, got)
		}
		slices.Reverse(sides)
		return nil
	}
}

func repeat(rounds int, round func() error) error {
	for range rounds {
		if err := round(); err != nil {
			return err
		}
	}
	return nil
}

// repeatUntilClear runs a series of rounds, and further ones while a verdict is in doubt. So the time that it takes to
// tell noise from a regression is spent only where it matters.
func repeatUntilClear(rounds int, round func() error, isClear func() bool) error {
	for range maxSeries {
		if err := repeat(rounds, round); err != nil {
			return err
		}
		if isClear() {
			break
		}
	}
	return nil
}

// maxLongRounds is how many rounds [medianRows] runs at most.
const maxLongRounds = 5

// medianRows is for work whose rounds are long. It runs one, and two more while a row misses its target. Each must give
// the same rows, and of each row it returns the round with the median ratio.
func medianRows(round func() ([]row, error)) ([]row, error) {
	var rounds [][]row
	for {
		rows, err := round()
		if err != nil {
			return rows, err
		}
		rounds = append(rounds, rows)
		if len(rounds)%2 == 0 {
			continue
		}
		medians := make([]row, len(rows))
		for i := range medians {
			slices.SortFunc(rounds, func(a, b []row) int { return cmp.Compare(a[i].value(), b[i].value()) })
			medians[i] = rounds[len(rounds)/2][i]
		}
		if areMet(medians) || len(rounds) == maxLongRounds {
			return medians, nil
		}
		fmt.Println("a row misses its target, so two more rounds follow")
	}
}

// alternate runs rounds of both sides, which take turns at going first, and returns the medians.
func (b *bench) alternate(ours, limit func() (result, error)) (r, l result, err error) {
	now := &side[result]{name: "erwik", measure: ours}
	peer := &side[result]{name: "limit", measure: limit}
	if err := repeat(b.rounds, inTurns(now, peer)); err != nil {
		return r, l, err
	}
	return medianResult(now.results), medianResult(peer.results), nil
}

// compareRates adds a row whose ratio should reach a target. It is alternate with further rounds for a ratio in doubt.
func (b *bench) compareRates(work, peerName string, least float64, ours, limit func() (result, error)) error {
	now := &side[result]{name: "erwik", measure: ours}
	peer := &side[result]{name: peerName, measure: limit}
	r := row{work: work, unit: "/s", peer: peerName, target: atLeast(least)}
	err := repeatUntilClear(2*b.rounds, inTurns(now, peer), func() bool {
		r.figure = medianResult(now.results).rate
		r.peerFigure = medianResult(peer.results).rate
		return r.figure/r.peerFigure >= least*(1+guardMargin)
	})
	if err != nil {
		return err
	}
	b.add(r)
	return nil
}

// rates are the medians of a row with a peer and a guard.
type rates struct{ ours, released, peer float64 }

func (r rates) row(work, peer string) row {
	return row{work, r.ours, "/s", peer, r.peer, rateGuard(r.released)}
}

// guardedRates is alternate with the last release as a third side, and twice the rounds.
func (b *bench) guardedRates(ours, released, limit func() (result, error)) (r rates, err error) {
	now := &side[result]{name: "erwik", measure: ours}
	before := &side[result]{name: lastRelease, measure: released}
	peer := &side[result]{name: "limit", measure: limit}
	round := inTurns(now, peer, before) // with the peer in the middle, both builds follow it equally often
	err = repeatUntilClear(2*b.rounds, round, func() bool {
		r = rates{medianResult(now.results).rate, medianResult(before.results).rate, medianResult(peer.results).rate}
		return rateGuard(r.released).isClear(r.ours)
	})
	return r, err
}

func medianResult(rounds []result) result {
	var perSecond []float64
	var p50, p99 []time.Duration
	for _, r := range rounds {
		perSecond, p50, p99 = append(perSecond, r.rate), append(p50, r.p50), append(p99, r.p99)
	}
	return result{median(perSecond), median(p50), median(p99)}
}

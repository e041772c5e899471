//go:build linux

package main

import "fmt"

// guardMargin is the share by which a figure with a guard may be worse than that of the last release.
const guardMargin = 0.1

// target bounds a value. The zero target accepts all.
type target struct {
	sign  string
	bound float64
	// A guard bounds the figure of its row divided by released, which the last release gave in the same run.
	isGuard  bool
	released float64
}

func atLeast(bound float64) target { return target{sign: "≥", bound: bound} }
func atMost(bound float64) target  { return target{sign: "≤", bound: bound} }

// rateGuard guards a figure of which more is better.
func rateGuard(released float64) target {
	return target{sign: "≥", bound: 1 - guardMargin, isGuard: true, released: released}
}

// costGuard guards a figure of which less is better.
func costGuard(released float64) target {
	return target{sign: "≤", bound: 1 + guardMargin, isGuard: true, released: released}
}

// guardedCost returns a row whose only peer is the last release.
func guardedCost(work string, figure, released float64, unit string) row {
	return row{work, figure, unit, lastRelease, released, costGuard(released)}
}

func (t target) accepts(v float64) bool {
	return t.sign == "" || t.sign == "≥" && v >= t.bound || t.sign == "≤" && v <= t.bound
}

// isClear reports whether a figure uses at most half of the margin of a guard.
func (t target) isClear(figure float64) bool {
	t.bound = (1 + t.bound) / 2
	return t.accepts(figure / t.released)
}

// verdict describes the target or guard of a row, and reports whether the row meets it.
func (r row) verdict() (text string, isMet bool) {
	t := r.target
	if t.sign == "" {
		return "", true
	}
	if t.isGuard {
		return r.guardVerdict()
	}
	value, unit := r.figure, r.unit
	if r.peer != "" {
		value, unit = r.figure/r.peerFigure, ""
	}
	text = fmt.Sprintf("target: %s %s", t.sign, quantity(t.bound, unit))
	if !t.accepts(value) {
		return text + ", **missed**", false
	}
	return text, true
}

func (r row) guardVerdict() (text string, isMet bool) {
	t := r.target
	ratio := r.figure / t.released
	text = fmt.Sprintf("guard: %s %s", t.sign, threeDigits(t.bound))
	if r.peer != lastRelease { // then no other column has the release
		text += fmt.Sprintf(" × %s (%s), is %s", lastRelease, quantity(t.released, r.unit), threeDigits(ratio))
	}
	isMeasured := r.figure > 0 && t.released > 0
	if !isMeasured || !t.accepts(ratio) {
		return text + ", **failed**", false
	}
	return text, true
}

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
	// aim is the target that two releases have missed, and in whose place this bound stands. The report shows it.
	aim string
}

// inPlaceOf returns a bound that stands in the place of a missed target.
func (t target) inPlaceOf(aim string) target {
	t.aim = aim
	return t
}

func (r row) inPlaceOf(aim string) row {
	r.target = r.target.inPlaceOf(aim)
	return r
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
	switch {
	case r.target.sign == "":
		return "", true
	case r.target.isGuard:
		text, isMet = r.guardVerdict()
	default:
		text, isMet = r.boundVerdict()
	}
	if r.target.aim != "" {
		text += "; aim: " + r.target.aim
	}
	return text, isMet
}

// value returns what a target applies to.
func (r row) value() float64 {
	if r.peer != "" {
		return r.figure / r.peerFigure
	}
	return r.figure
}

func (r row) boundVerdict() (text string, isMet bool) {
	t := r.target
	kind, failure := "target", "missed"
	if t.aim != "" {
		kind, failure = "guard", "failed"
	}
	unit := r.unit
	if r.peer != "" {
		unit = ""
	}
	text = fmt.Sprintf("%s: %s %s", kind, t.sign, quantity(t.bound, unit))
	if !t.accepts(r.value()) {
		return text + ", **" + failure + "**", false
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

// areMet reports whether all rows meet their targets and guards.
func areMet(rows []row) bool {
	for _, r := range rows {
		if _, isMet := r.verdict(); !isMet {
			return false
		}
	}
	return true
}

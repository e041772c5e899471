package pagequery

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// family has units that can be converted, as [unitOf] spells them, each as a multiple of the smallest.
type family map[string]int64

const (
	aSecond = 1_000_000_000
	anHour  = 3600 * aSecond
	aDay    = 24 * anHour
	aYear   = 365*aDay + aDay/4
)

// families is never written. sort.js has the same.
var families = []family{
	{"b": 1, "kb": 1e3, "mb": 1e6, "gb": 1e9, "tb": 1e12, "kib": 1 << 10, "mib": 1 << 20, "gib": 1 << 30, "tib": 1 << 40},
	{
		"ns": 1, "μs": 1e3, "ms": 1e6, "s": aSecond, "sec": aSecond, "second": aSecond, "m": 60 * aSecond, "min": 60 * aSecond, "minute": 60 * aSecond,
		"h": anHour, "hr": anHour, "hour": anHour, "d": aDay, "day": aDay, "week": 7 * aDay, "month": aYear / 12, "year": aYear,
		"秒": aSecond, "分钟": 60 * aSecond, "小时": anHour, "天": aDay, "周": 7 * aDay, "个月": aYear / 12, "年": aYear,
	},
	{"mm": 1, "cm": 10, "m": 1e3, "km": 1e6},
	{"mg": 1, "g": 1e3, "kg": 1e6, "t": 1e9},
}

// familyWith returns the first family that has both units, or nil.
func familyWith(a, b string) family {
	for _, f := range families {
		if f[a] != 0 && f[b] != 0 {
			return f
		}
	}
	return nil
}

// unitOf returns the same text for the usual spellings of a unit.
func unitOf(typed string) string {
	unit := strings.ToLower(typed)
	switch unit {
	case "eur", "euro", "euros":
		return "€"
	case "usd", "us$":
		return "$"
	case "gbp":
		return "£"
	}
	if utf8.RuneCountInString(unit) > len("ms") {
		return strings.TrimSuffix(unit, "s") // a day is one of several days
	}
	return unit
}

func isCurrency(unit string) bool { return strings.ContainsAny(unit, "€$£¥₹") || unit == "chf" }

// isSign reports whether a unit is more than letters, as % and °C are.
func isSign(unit string) bool {
	return strings.ContainsFunc(unit, func(r rune) bool { return r == '%' || r == '°' || unicode.Is(unicode.Sc, r) })
}

// units is what stands beside the numbers of a column.
type units struct {
	counts map[string]int // of the cells; bare numbers have the empty unit
	cells  int
	// family fits most cells, or is nil. smallest and largest are the scales that the cells use.
	family            family
	smallest, largest int64
}

// unitsOf finds the family of the counted units. A column with labels has none.
func unitsOf(counts map[string]int, hasLabels bool) units {
	u := units{counts: counts}
	for _, cells := range counts {
		u.cells += cells
	}
	for _, f := range families {
		if !hasLabels && u.cellsIn(f) > u.cellsIn(u.family) {
			u.family = f
		}
	}
	for unit := range counts {
		scale := u.family[unit]
		u.largest = max(u.largest, scale)
		if scale != 0 && (u.smallest == 0 || scale < u.smallest) {
			u.smallest = scale
		}
	}
	return u
}

func (u *units) cellsIn(f family) (cells int) {
	for unit := range f {
		cells += u.counts[unit]
	}
	return cells
}

// scaleOf returns what a number with this unit is multiplied by. A bare one has the smallest unit of its column.
func (u *units) scaleOf(unit string) int64 {
	if scale := u.family[unit]; scale != 0 {
		return scale
	}
	return max(u.smallest, 1)
}

// agreeOn reports whether a suffix is a unit that may be left out. Otherwise it is a part of a name, as in room 12a.
func (u *units) agreeOn(unit string) bool {
	switch {
	case isSign(unit) || isCurrency(unit) || u.counts[unit] == u.cells:
		return true
	case len(unit) == 1:
		return u.family[unit] != 0 && u.cellsIn(u.family) == u.cells
	}
	return familyWith(unit, unit) != nil || 2*u.counts[unit] > u.cells
}

// compare orders the number of a page before, at or behind that of a condition. With [unknown] they cannot be compared
// at all, and with [fails] they are only known to differ.
func (u *units) compare(n, wanted number) (order int, v verdict) {
	own, other := n.unit, wanted.unit
	switch {
	case own == other && own != "":
		return n.compareTo(wanted, 1, 1), holds
	case other == "" && wanted.amount != 0 && u.family[own] != 0 && u.smallest != u.largest: // 100 of what?
		return 0, unknown
	case u.family[other] != 0 && (own == "" || u.family[own] != 0):
		order = n.compareTo(wanted, u.scaleOf(own), u.family[other])
	case own == "" || other == "":
		order = n.compareTo(wanted, 1, 1)
	case u.family != nil && familyWith(own, other) != nil: // the column has only m, which may be minutes or metres
		f := familyWith(own, other)
		order = n.compareTo(wanted, f[own], f[other])
	default:
		return 0, fails
	}
	if isOneBare := (own == "") != (other == ""); order == 0 && isOneBare && !u.agreeOn(own+other) {
		return 0, fails
	}
	return order, holds
}

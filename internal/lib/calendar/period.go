package calendar

import (
	"strconv"
	"strings"
)

// Period is a length of time whose months differ in length.
type Period struct{ Months, Days int }

// Negated returns the same length backwards.
func (p Period) Negated() Period { return Period{-p.Months, -p.Days} }

// counted matches a number and a unit.
var counted = lazily(`^(?:every )?(\d{1,4}) ?(\pL+)$`)

// ParsePeriod reads a length such as "6 months", "1 year", "90d" or "quarterly". A bare number has no unit, and is none.
func ParsePeriod(text string) (p Period, ok bool) {
	text = strings.Join(strings.Fields(strings.ToLower(text)), " ")
	switch text {
	case "weekly":
		return Period{Days: 7}, true
	case "monthly":
		return Period{Months: 1}, true
	case "quarterly":
		return Period{Months: 3}, true
	case "yearly", "annual", "annually":
		return Period{Months: 12}, true
	}
	found := counted().FindStringSubmatch(text)
	if found == nil {
		return Period{}, false
	}
	n, _ := strconv.Atoi(found[1]) // the pattern has only digits
	switch found[2] {
	case "d", "day", "days", "tag", "tage", "día", "días", "jour", "jours", "天":
		return Period{Days: n}, true
	case "w", "week", "weeks", "woche", "wochen", "semana", "semanas", "semaine", "semaines", "周":
		return Period{Days: 7 * n}, true
	case "m", "month", "months", "monat", "monate", "mes", "meses", "mois", "个月":
		return Period{Months: n}, true
	case "y", "year", "years", "jahr", "jahre", "año", "años", "an", "ans", "年":
		return Period{Months: 12 * n}, true
	}
	return Period{}, false
}

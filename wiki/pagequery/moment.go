package pagequery

import (
	"cmp"
	"errors"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// moment is a date, a time of day, or both.
type moment struct {
	first, last calendar.Date // they differ for a month, and are zero for a time alone
	clock       clock
}

// clock is a time of day as it was written. It is zero if there is none.
type clock struct {
	seconds int // since midnight
	length  int // in seconds: 12:00 is a whole minute
	offset  int // of its zone, in seconds
	hasZone bool
}

// dayOrder says how a column writes dates such as 3/4/2027.
type dayOrder int

const (
	dayFirst dayOrder = 1 << iota
	monthFirst
)

var (
	// timeOfDay captures what stands before a time, its hour, minute and second, a or p, and the rest.
	timeOfDay = lazyregexp.New(`(^|t| )(\d\d?):(\d\d)(?::(\d\d)(?:\.\d+)?)? ?(?:([ap])\.?m\b\.?)? ?(.*)$`)
	// zone captures the sign, the hours and the minutes of an offset, if there is one.
	zone = lazyregexp.New(`^(?:z|\(?(?:utc|gmt)\)?|\(?(?:utc|gmt)?([-+])(\d\d?):?(\d\d)?\)?)$`)
	// slashed captures the numbers of a date in which the day or the month may come first.
	slashed = lazyregexp.New(`^(\d\d?)[/-] ?(\d\d?)[/-] ?(\d{4})\b`)
)

// orderShownBy returns the order of day and month that a text shows its writer to use, or 0.
func orderShownBy(text string) dayOrder {
	found := slashed.FindStringSubmatch(text)
	switch {
	case found == nil:
		return 0
	case digitsValue(found[1]) > 12:
		return dayFirst
	case digitsValue(found[2]) > 12:
		return monthFirst
	}
	return 0
}

// digitsValue reads digits that a pattern has matched. It is 0 for none.
func digitsValue(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

// parseMoment reads a date with or without a time, or a time alone. order has all that its column shows; if that is
// none or both, 3/4/2027 is unclear. The error is [calendar.ErrNoDate] or [calendar.ErrUnclear].
func parseMoment(text string, order dayOrder) (m moment, err error) {
	m.first, m.last, err = parseDays(text, order)
	if errors.Is(err, calendar.ErrUnclear) || !strings.ContainsAny(text, ":：") {
		return m, err
	}
	start, _, _ := strings.Cut(strings.ToLower(norm.NFKC.String(text)), "→") // a range stands for its start
	found := timeOfDay.FindStringSubmatch(strings.TrimSpace(start))
	if found == nil {
		return m, err
	}
	var isValid bool
	m.clock, isValid = clockOf(found)
	isAlone := found[1] == "" && found[6] == ""
	switch {
	case isValid && (err == nil || isAlone):
		return m, nil
	case err == nil:
		return moment{}, calendar.ErrUnclear
	}
	return moment{}, err
}

func parseDays(text string, order dayOrder) (first, last calendar.Date, err error) {
	if !mayBeDate(text) {
		return 0, 0, calendar.ErrNoDate
	}
	first, last, err = calendar.ParseSpan(text)
	if !errors.Is(err, calendar.ErrUnclear) {
		return first, last, err
	}
	found := slashed.FindStringSubmatch(text)
	switch {
	case found != nil && order == dayFirst:
		return calendar.ParseSpan(found[3] + "-" + found[2] + "-" + found[1])
	case found != nil && order == monthFirst:
		return calendar.ParseSpan(found[3] + "-" + found[1] + "-" + found[2])
	}
	return 0, 0, err
}

// mayBeDate spares plain numbers and names such as user12 the patterns of dates.
func mayBeDate(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return (r < '0' || r > '9') && (r < 'a' || r > 'z') }) || len(text) >= len("1may2027")
}

// clockOf reads what [timeOfDay] has captured.
func clockOf(found []string) (c clock, isValid bool) {
	hour, minute, second := digitsValue(found[2]), digitsValue(found[3]), digitsValue(found[4])
	switch {
	case hour > 24 || minute > 59 || second > 60:
		return c, false
	case found[5] == "a":
		hour %= 12
	case found[5] == "p":
		hour = hour%12 + 12
	}
	c = clock{seconds: (hour*60+minute)*60 + second, length: 1}
	if found[4] == "" {
		c.length = 60
	}
	isRange := strings.HasPrefix(found[6], "-") && found[1] != "t" && found[4] == "" // 9:30-10:30
	if offset := zone.FindStringSubmatch(found[6]); offset != nil && !isRange {
		c.hasZone = true
		c.offset = (digitsValue(offset[2])*60 + digitsValue(offset[3])) * 60
		if offset[1] == "-" {
			c.offset = -c.offset
		}
	}
	return c, true
}

// asWritten returns the seconds of a moment without regard to its zone.
func (m moment) asWritten() int64 {
	if m.last == 0 {
		return int64(m.clock.seconds)
	}
	return m.last.Time().Unix() + int64(m.clock.seconds)
}

// instant returns the place of a moment in an order. One without a zone counts as UTC.
func (m moment) instant() int64 { return m.asWritten() - int64(m.clock.offset) }

// compareTo orders the moment of a page before, within or behind that of a condition.
func (m moment) compareTo(wanted moment) (order int, isKnown bool) {
	if (m.last == 0) != (wanted.last == 0) {
		return 0, false
	}
	if m.clock.length == 0 || wanted.clock.length == 0 {
		order = cmp.Compare(m.last, min(max(m.last, wanted.first), wanted.last))
		return order, order != 0 || wanted.clock.length == 0
	}
	later := m.asWritten() - wanted.asWritten()
	if m.clock.hasZone && wanted.clock.hasZone {
		later = m.instant() - wanted.instant()
	}
	if later >= 0 && later < int64(wanted.clock.length) {
		return 0, true
	}
	return cmp.Compare(later, 0), true
}

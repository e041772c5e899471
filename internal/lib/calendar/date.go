// Package calendar has days without a time or a zone, as people write them into pages, and reads their usual spellings.
package calendar

import "time"

// Date is a day of the Gregorian calendar, as the number yyyymmdd. So dates compare with < and ==. The zero Date is none.
type Date int32

// The years that a [Date] can have. Four digits keep its ISO form sortable.
const (
	firstYear = 1000
	lastYear  = 9999
)

// Of returns the day on which t lies in its own zone. It is zero for a year without four digits.
func Of(t time.Time) Date {
	year, month, day := t.Date()
	if year < firstYear || year > lastYear {
		return 0
	}
	return Date(year*10000 + int(month)*100 + day)
}

// New returns a date, or zero if the calendar has no such day.
func New(year, month, day int) Date {
	if month < 1 || month > 12 || day < 1 || day > daysIn(year, month) {
		return 0
	}
	return Of(time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC))
}

// daysIn returns the length of a month, which may lie beyond December or before January.
func daysIn(year, month int) int {
	return time.Date(year, time.Month(month+1), 0, 0, 0, 0, 0, time.UTC).Day()
}

func (d Date) parts() (year, month, day int) {
	return int(d) / 10000, int(d) / 100 % 100, int(d) % 100
}

// Time returns the start of the day in UTC.
func (d Date) Time() time.Time {
	year, month, day := d.parts()
	return time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
}

// String returns the form of ISO 8601, such as 2027-01-15, or "" for the zero Date.
func (d Date) String() string {
	if d == 0 {
		return ""
	}
	return d.Time().Format(time.DateOnly)
}

// IsPast reports whether there is a date, and it lies before today. What is due today is not overdue.
func (d Date) IsPast(today Date) bool { return d != 0 && d < today }

// Add returns the day a period later. A month after 31 January is the end of February. The result is zero if d is, or
// if it leaves the range of dates.
func (d Date) Add(p Period) Date {
	if d == 0 {
		return 0
	}
	year, month, day := d.parts()
	month += p.Months
	day = min(day, daysIn(year, month))
	return Of(time.Date(year, time.Month(month), day+p.Days, 0, 0, 0, 0, time.UTC))
}

package calendar

import (
	"errors"
	"testing"
)

var spellings = map[string]Date{
	"2027-01-15": 20270115, " 2027-1-5 ": 20270105, "2027/01/15": 20270115, "2027. 1. 15": 20270115,
	"2027年1月15日": 20270115, "２０２７－０１－１５": 20270115,
	"2023-03-01T23:22:11.000Z": 20230301, "2027-01-15 09:30:00 +0100": 20270115,
	"15.1.2027": 20270115, "3.4.2027": 20270403, "03.04.27": 20270403, "03.04.98": 19980403,
	"15/1/2027": 20270115, "1/15/2027": 20270115, "3/3/2027": 20270303, "15-01-2027": 20270115,
	"15 January 2027": 20270115, "January 15, 2027": 20270115, "Fri, 15th Jan 2027": 20270115, "15-Jan-2027": 20270115,
	"15. März 2027": 20270315, "15 de enero de 2027": 20270115, "1er août 2027": 20270801,
	"January 15, 2027 9:30 AM (GMT+1)": 20270115, "January 15, 2027 → January 20, 2027": 20270115,
	"February 2028": 20280229, "2027-02": 20270228, "2027年2月": 20270228,
}

func TestParseReadsWhatPeopleType(t *testing.T) {
	for text, want := range spellings {
		if got, err := Parse(text); got != want || err != nil {
			t.Errorf("%q is %v, %v; want %v", text, got, err, want)
		}
	}
}

func TestParseNeverGuesses(t *testing.T) {
	for want, texts := range map[error][]string{
		ErrUnclear: {"3/4/2027", "03-04-2027", "15/01/27", "2027-02-30", "13/13/2027", "15 January", "31 June 2027", "0001-01-01"},
		ErrNoDate:  {"", "soon", "2027", "1.2.27", "1250.5", "2026/27", "May", "we may meet in 2027", "ADR 12", "10.0.0.1"},
	} {
		for _, text := range texts {
			if got, err := Parse(text); got != 0 || !errors.Is(err, want) {
				t.Errorf("%q is %v, %v; want %v", text, got, err, want)
			}
		}
	}
}

func TestAdd(t *testing.T) {
	for _, c := range []struct {
		from   Date
		period string
		want   Date
	}{
		{20270131, "1 month", 20270228}, {20280229, "1 Year", 20290228}, {20271225, "2 weeks", 20280108},
		{20270104, "90d", 20270404}, {20271130, "quarterly", 20280229}, {20270104, "every 6 months", 20270704},
		{20270104, "6个月", 20270704}, {99990101, "1 year", 0}, {0, "1 year", 0},
	} {
		period, ok := ParsePeriod(c.period)
		if got := c.from.Add(period); got != c.want || !ok {
			t.Errorf("%v and %s is %v, %v; want %v", c.from, c.period, got, ok, c.want)
		}
	}
	if got := Date(20270331).Add(Period{Months: 13}.Negated()); got != 20260228 {
		t.Errorf("13 months before the end of March is %v", got)
	}
	if period, ok := ParsePeriod("6"); ok {
		t.Errorf("a number without a unit is %v", period)
	}
}

func FuzzParse(f *testing.F) {
	for text := range spellings {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		date, err := Parse(text)
		if (err == nil) != (date != 0) {
			t.Fatalf("%q is %d, %v", text, date, err)
		}
		if again, _ := Parse(date.String()); again != date {
			t.Errorf("%q is %v, which is read as %v", text, date, again)
		}
	})
}

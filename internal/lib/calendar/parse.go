package calendar

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/unicode/norm"
)

var (
	// ErrNoDate means that a text does not look like a date.
	ErrNoDate = errors.New("calendar: no date")
	// ErrUnclear means that a text looks like a date, but names two days or none, as 3/4/2027 and 2027-02-30 do.
	ErrUnclear = errors.New("calendar: unclear date")
)

// maxText is the length of the longest spelling, in bytes: a range of two dates with weekdays and times.
const maxText = 120

var (
	// clock matches the time behind a date, with all that follows it.
	clock     = lazily(`(?:t|,? (?:at |um |à )?)\d\d?:\d\d.*$`)
	yearFirst = lazily(`^(\d{4}) ?[-/.年] ?(\d\d?)(?: ?[-/.月] ?(\d\d?) ?[日号]?| ?月?)$`)
	yearLast  = lazily(`^(\d\d?)([./-]) ?(\d\d?)[./-] ?(\d{4}|\d\d)$`)
	token     = lazily(`\pL+|\d+`)
)

// lazily compiles an expression at its first use, so that commands start sooner.
func lazily(text string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(text) })
}

// Parse reads a date in the spellings that people type: 2027-01-15, 15.1.2027, 1/15/2027, 2027年1月15日, and with the name
// of the month in English, French, German or Spanish. A weekday and a time are ignored. A month without a day stands for
// its last day, and a range with an arrow for its first.
//
// The order of day and month is never guessed, since the writer's country is unknown. Dots put the day first, as all
// countries that use them do. The error is [ErrNoDate] or [ErrUnclear].
func Parse(text string) (Date, error) {
	_, last, err := ParseSpan(text)
	return last, err
}

// ParseSpan is [Parse], but also returns the first day of a month without a day. For any other date, both are equal.
func ParseSpan(text string) (first, last Date, err error) {
	if len(text) == len(time.DateOnly) { // what forms write is read without a pattern
		if t, err := time.Parse(time.DateOnly, text); err == nil {
			return checked(Of(t))
		}
	}
	if len(text) > maxText {
		return 0, 0, ErrNoDate
	}
	text = norm.NFKC.String(text)
	if !strings.ContainsAny(text, "0123456789") {
		return 0, 0, ErrNoDate
	}
	text, _, _ = strings.Cut(strings.ToLower(text), "→")
	text = strings.Join(strings.Fields(text), " ")
	text = clock().ReplaceAllString(text, "")
	if found := yearFirst().FindStringSubmatch(text); found != nil {
		return parseYearFirst(text, found)
	}
	if found := yearLast().FindStringSubmatch(text); found != nil {
		return parseYearLast(found)
	}
	return parseNamed(token().FindAllString(text, -1))
}

// checked returns the span of one day, if there is such a day.
func checked(d Date) (first, last Date, err error) {
	if d == 0 {
		return 0, 0, ErrUnclear
	}
	return d, d, nil
}

func wholeMonth(year, month int) (first, last Date, err error) {
	first, last = New(year, month, 1), New(year, month, daysIn(year, month))
	if first == 0 {
		return 0, 0, ErrUnclear
	}
	return first, last, nil
}

// number reads digits that a pattern has matched.
func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

func parseYearFirst(text string, found []string) (first, last Date, err error) {
	year, month := number(found[1]), number(found[2])
	if found[3] != "" {
		return checked(New(year, month, number(found[3])))
	}
	if strings.Contains(text, ".") || month > 12 { // an amount, or a season such as 2026/27
		return 0, 0, ErrNoDate
	}
	return wholeMonth(year, month)
}

func parseYearLast(found []string) (_, _ Date, err error) {
	first, mark, second, year := number(found[1]), found[2], number(found[3]), number(found[4])
	if len(found[4]) == 2 {
		switch {
		case mark != ".": // the year may stand first
			return 0, 0, ErrUnclear
		case len(found[1]) == 1 || len(found[3]) == 1: // a version, such as 1.2.27
			return 0, 0, ErrNoDate
		case year < 69: // as in POSIX
			year += 2000
		default:
			year += 1900
		}
	}
	switch {
	case mark == "." || first > 12 || first == second:
		return checked(New(year, second, first))
	case second > 12:
		return checked(New(year, first, second))
	}
	return 0, 0, ErrUnclear
}

// parseNamed reads the words and numbers of a date whose month has a name. Any other word makes it prose.
func parseNamed(tokens []string) (first, last Date, err error) {
	var year, month, day int
	for _, word := range tokens {
		isNumber := word[0] >= '0' && word[0] <= '9'
		switch {
		case isNumber && len(word) == 4 && year == 0:
			year = number(word)
		case isNumber && len(word) <= 2 && day == 0 && number(word) > 0:
			day = number(word)
		case monthOf(word) != 0 && month == 0:
			month = monthOf(word)
		case !slices.Contains(fillers, word):
			return 0, 0, ErrNoDate
		}
	}
	switch {
	case month == 0:
		return 0, 0, ErrNoDate
	case year == 0:
		return 0, 0, ErrUnclear
	case day == 0:
		return wholeMonth(year, month)
	}
	return checked(New(year, month, day))
}

// monthNames has the names of each month, and their abbreviations. It is never written.
var monthNames = [12][]string{
	strings.Fields("january jan januar jänner janvier janv enero ene"),
	strings.Fields("february feb februar février fevrier févr fév febrero"),
	strings.Fields("march mar märz maerz mär mrz mars marzo"),
	strings.Fields("april apr avril avr abril abr"),
	strings.Fields("may mai mayo"),
	strings.Fields("june jun juni juin junio"),
	strings.Fields("july jul juli juillet juil julio"),
	strings.Fields("august aug août aout agosto ago"),
	strings.Fields("september sep sept septembre septiembre"),
	strings.Fields("october oct oktober okt octobre octubre"),
	strings.Fields("november nov novembre noviembre"),
	strings.Fields("december dec dezember dez décembre decembre déc diciembre dic"),
}

// fillers are weekdays, the endings of ordinals, and what joins the parts of a date. It is never written.
var fillers = strings.Fields(`st nd rd th er of de del
	monday tuesday wednesday thursday friday saturday sunday mon tue tues wed thu thur thurs fri sat sun
	montag dienstag mittwoch donnerstag freitag samstag sonntag lundi mardi mercredi jeudi vendredi samedi dimanche
	lunes martes miércoles jueves viernes sábado domingo`)

// monthOf returns the number of a month by its name in lower case, or 0.
func monthOf(word string) int {
	return 1 + slices.IndexFunc(monthNames[:], func(names []string) bool { return slices.Contains(names, word) })
}

package office

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

// numberKind is the meaning that a cell's format gives its number.
type numberKind int

const (
	plainNumber numberKind = iota
	percentage
	date
	duration // or a time of day
)

const (
	secondsOfDay = 24 * 60 * 60
	// Excel counts days. These are its numbers for 1904-01-01, 1970-01-01 and 10000-01-01.
	day1904, day1970, day10000 = 1462, 25569, 2958466
)

type numberFormat struct {
	kind   numberKind
	digits int // to which zeros fill a whole number, as in a postcode
}

// numberFormats turns the numbers that Excel stores into those that people wrote.
type numberFormats struct {
	custom   map[int]numberFormat
	ofStyle  []numberFormat
	from1904 bool
}

// define learns from e, an element of the workbook's styles.
func (f *numberFormats) define(e *element) {
	id := e.number("numFmtId", 0)
	switch e.parent.name {
	case "numFmts":
		if f.custom == nil {
			f.custom = map[int]numberFormat{}
		}
		f.custom[id] = parseFormat(e.attr("formatCode"))
	case "cellXfs":
		format, ok := f.custom[id]
		if !ok {
			format.kind = builtInKind(id)
		}
		f.ofStyle = append(f.ofStyle, format)
	}
}

func builtInKind(id int) numberKind {
	switch {
	case id == 9 || id == 10:
		return percentage
	case id >= 18 && id <= 21, id == 32, id == 33, id >= 45 && id <= 47:
		return duration
	case id >= 14 && id <= 22, id >= 27 && id <= 36, id >= 50 && id <= 58:
		return date
	}
	return plainNumber
}

// formatLiterals matches the text, colours and conditions in the code of a format.
var formatLiterals = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^]hs][^]]*]`)
})

func parseFormat(code string) numberFormat {
	const maxDigits = 32
	code = formatLiterals().ReplaceAllString(strings.ToLower(code), "")
	switch {
	case strings.Contains(code, "%"):
		return numberFormat{kind: percentage}
	case strings.ContainsAny(code, "yd") || strings.Contains(code, "mmm"):
		return numberFormat{kind: date}
	case strings.ContainsAny(code, "hs"):
		return numberFormat{kind: duration}
	case strings.Trim(code, "0") == "":
		return numberFormat{digits: min(len(code), maxDigits)}
	}
	return numberFormat{}
}

// apply returns the stored value of a cell whose style has the number index. Dates
// follow ISO 8601, because their look depends on the language of the reader.
func (f *numberFormats) apply(index int, value string) string {
	number, err := strconv.ParseFloat(value, 64)
	if err != nil {
		return value
	}
	var format numberFormat
	if index < len(f.ofStyle) {
		format = f.ofStyle[index]
	}
	isTime := number >= 0 && number < day10000
	seconds := int64(math.Round(number * secondsOfDay))
	switch {
	case format.kind == percentage:
		return decimal(number*100) + "%"
	case format.kind == duration && isTime:
		return strings.TrimSuffix(fmt.Sprintf("%d:%02d:%02d", seconds/3600, seconds/60%60, seconds%60), ":00")
	case format.kind == date && isTime:
		if f.from1904 {
			seconds += day1904 * secondsOfDay
		}
		moment := time.Unix(seconds-day1970*secondsOfDay, 0).UTC()
		return strings.TrimSuffix(moment.Format(time.DateTime), " 00:00:00")
	case strings.Trim(value, "0123456789") == "":
		return strings.Repeat("0", max(format.digits-len(value), 0)) + value
	}
	return decimal(number)
}

// decimal rounds number to the 15 digits that Excel shows: it stores 19.99 as
// 19.989999999999998.
func decimal(number float64) string { return strconv.FormatFloat(number, 'g', 15, 64) }

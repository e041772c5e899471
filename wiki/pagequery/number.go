package pagequery

import (
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// number is an amount with the currency or unit that stood beside it, or none.
type number struct {
	amount float64
	unit   string
}

// maxNumberText is the length of the longest text that is read as a number, in bytes.
const maxNumberText = 60

var (
	// amount captures a sign, a currency, another sign, the digits with their marks, and a unit.
	amount = regexp.MustCompile(`^([-+−–]?) ?([A-Z]{0,2}\p{Sc}|(?:EUR|USD|GBP|CHF|CNY|JPY|CAD|AUD|INR) ?)? ?([-−–]?)` +
		`([.,]?\d(?:[.,'’]?\d| \d{3})*) ?([\pL%°\p{Sc}][\pL%°\p{Sc}/. ]{0,15})?$`)
	// grouped matches the whole part of a number: digits alone, or in groups as in 1,200,000 and 12,00,000.
	grouped = regexp.MustCompile(`^\d*$|^\d{1,3}(\D\d{2,3})*\D\d{3}$`)
	// fraction and smallWhole capture a mark that cannot separate thousands.
	fraction   = regexp.MustCompile(`([.,])(?:\d\d?|\d{4,})$`)
	smallWhole = regexp.MustCompile(`^(?:0?|\d{4,})([.,])`)
)

// partsOf returns what [amount] captures in a text, or nil.
func partsOf(text string) []string {
	if len(text) > maxNumberText {
		return nil
	}
	text = norm.NFKC.String(text)
	if !strings.ContainsAny(text, "0123456789") {
		return nil
	}
	return amount.FindStringSubmatch(text)
}

// decimalMarkOf returns the decimal mark that a text shows its writer to use, or 0. 1,200 shows none.
func decimalMarkOf(text string) byte {
	if !strings.ContainsAny(text, ".,") {
		return 0
	}
	parts := partsOf(text)
	if parts == nil {
		return 0
	}
	digits := parts[4]
	for _, pattern := range []*regexp.Regexp{fraction, smallWhole} {
		if found := pattern.FindStringSubmatch(digits); found != nil {
			return found[1][0]
		}
	}
	switch points, commas := strings.Count(digits, "."), strings.Count(digits, ","); {
	case points == 1 && commas == 1:
		return digits[strings.LastIndexAny(digits, ".,")]
	case points > 1:
		return ','
	case commas > 1:
		return '.'
	}
	return 0
}

// parseNumber reads a number as people type it: 12, -0.5, 1,200.50, 1.200,50 €, 15 % or 3k. usualMark is the decimal mark
// of the other values of its property, or 0. It decides what 1,200 and 1.200 mean. Without it, the first is 1200, and so
// is the second in an amount of money.
func parseNumber(text string, usualMark byte) (n number, ok bool) {
	if whole, err := strconv.Atoi(text); err == nil {
		return number{amount: float64(whole)}, true
	}
	parts := partsOf(text)
	if parts == nil {
		return n, false
	}
	factor, unit := factorOf(strings.TrimSpace(parts[5]))
	n.unit = unitOf(strings.TrimSpace(parts[2]) + unit)
	mark := decimalMarkOf(text)
	if mark == 0 {
		mark = usualMark
	}
	if mark == 0 {
		mark = '.'
		if isCurrency(n.unit) && factor == 1 && strings.Contains(parts[4], ".") {
			mark = ','
		}
	}
	whole, decimals, _ := strings.Cut(parts[4], string(mark))
	if !grouped.MatchString(whole) {
		return n, false
	}
	digits := strings.Map(keepDigit, whole) + "." + decimals
	value, err := strconv.ParseFloat(digits, 64)
	if sign := parts[1] + parts[3]; sign != "" && sign != "+" {
		value = -value
	}
	n.amount = value * factor
	return n, err == nil
}

func keepDigit(r rune) rune {
	if r < '0' || r > '9' {
		return -1
	}
	return r
}

// factorOf splits what follows the digits into a factor, as in "3k" and "2 Mio. €", and the rest.
func factorOf(suffix string) (factor float64, unit string) {
	word, rest, _ := strings.Cut(suffix, " ")
	switch strings.TrimSuffix(word, ".") {
	case "k", "K":
		return 1e3, rest
	case "万":
		return 1e4, rest
	case "M", "Mio", "million":
		return 1e6, rest
	case "亿":
		return 1e8, rest
	case "bn", "Mrd", "billion":
		return 1e9, rest
	}
	return 1, suffix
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
	if len(unit) > len("ms") {
		return strings.TrimSuffix(unit, "s") // a day is one of several days
	}
	return unit
}

func isCurrency(unit string) bool { return strings.ContainsAny(unit, "€$£¥₹") || unit == "chf" }
